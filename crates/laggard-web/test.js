// Tests the built page in a browser. `.ci/run` builds it and runs `node --test
// crates/laggard-web/test.js`.
//
// LAGGARD names the native program to compare with, CHROMIUM the browser, and PICTURES a folder for
// screenshots. LAWS_SEED chooses other random inputs. Timings are printed but never asserted.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import { closeSync, existsSync, mkdtempSync, openSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { basename, delimiter, join } from "node:path";
import { after, test } from "node:test";
import { fileURLToPath, pathToFileURL } from "node:url";
import { WASI } from "node:wasi";
import { brotliCompressSync, constants } from "node:zlib";
import { chromium } from "playwright-core";

// This limit only catches accidents. No code should be shaped for it.
const MAX_BYTES_UNTIL_FIRST_FRAME = 2_800_000;
// Only a test that fails waits this long.
const PATIENCE_MS = 30_000;
const FIRST_FRAME = /version 1/;
const CLOCK = /PAUSED\D+(\S+ \S+)/;
const LAPTOP = { viewport: { width: 1366, height: 700 } };
const PHONE = { viewport: { width: 360, height: 660 }, deviceScaleFactor: 2, isMobile: true, hasTouch: true };

const root = fileURLToPath(new URL("../..", import.meta.url));
const folder = join(root, "target/packages/web");
const scratch = mkdtempSync(join(tmpdir(), "laggard-web-"));
const wasmName = readdirSync(folder).find((name) => name.endsWith(".wasm"));
const oneFile = pathToFileURL(join(folder, "laggard.html")).href;
const native = (...args) => execFileSync(process.env.LAGGARD ?? join(root, "target/debug/laggard"), args, { maxBuffer: 1 << 28 });

// The window of 16 MiB is the largest that browsers accept, and what `brotli --lgwin=24` uses.
const compress = (bytes) => brotliCompressSync(bytes, { params: { [constants.BROTLI_PARAM_LGWIN]: 24 } });
const packed = new Map(["index.html", wasmName].map((name) => [name, compress(readFileSync(join(folder, name)))]));
const server = createServer((request, response) => {
  const name = basename(request.url) || "index.html";
  const type = name.endsWith(".html") ? "text/html" : "application/wasm";
  if (!packed.has(name)) return response.writeHead(404).end();
  response.writeHead(200, { "content-type": type, "content-encoding": "br" }).end(packed.get(name));
});
await new Promise((listening) => server.listen(0, "127.0.0.1", listening));
const site = `http://localhost:${server.address().port}/`;

const onPath = process.env.PATH.split(delimiter).flatMap((bin) => ["chromium", "chromium-browser", "google-chrome"].map((name) => join(bin, name)));
const executablePath = process.env.CHROMIUM ?? [...onPath, chromium.executablePath()].find(existsSync);
if (!executablePath) {
  rmSync(scratch, { recursive: true });
  assert(process.env.LAGGARD_TEST_STRICT === undefined, "these tests need Chromium, which is missing; run `.ci/run web`, or unset LAGGARD_TEST_STRICT");
  console.error("skipped the tests of the web page, because they need Chromium");
  process.exit(0);
}
const browser = await chromium.launch({ executablePath, args: ["--disable-gpu"] });
after(async () => {
  await browser.close();
  server.close();
  rmSync(scratch, { recursive: true });
});

// Opens a page. The test fails if the page reports an error. `requests` lists all URLs that the
// page has requested.
async function open(t, address, device = LAPTOP, prepare = async () => {}) {
  const context = await browser.newContext({ ...device, permissions: ["clipboard-read", "clipboard-write"] });
  return openTab(t, context, address, prepare);
}

// Works like `open`, in a browser that may have other tabs. `downloads` lists what this tab has downloaded.
async function openTab(t, context, address, prepare = async () => {}) {
  const page = await context.newPage();
  const downloads = [];
  const errors = [];
  const requests = [];

  page.setDefaultTimeout(PATIENCE_MS);
  page.on("pageerror", (error) => errors.push(error.message));
  page.on("console", (message) => message.type() === "error" && errors.push(message.text()));
  page.on("download", (download) => downloads.push(download));
  page.on("request", (request) => requests.push(request.url().split("#")[0]));
  t.after(async () => {
    await context.close();
    assert.deepEqual(errors, []);
  });

  await prepare(await context.newCDPSession(page));
  await page.goto(address);

  const rows = page.locator(".xterm-rows > div");
  const text = async () => (await rows.allTextContents()).join("\n").replaceAll("\u00a0", " ");
  const shows = async (pattern) => {
    // The terminal draws some blanks as no-break spaces.
    const hasText = pattern.source ? new RegExp(pattern.source.replaceAll(" ", "\\s")) : pattern;
    await rows.filter({ hasText }).first().waitFor().catch(async () => assert.fail(`no ${pattern} in\n${await text()}`));
    return text();
  };

  // Returns the coordinates of the middle of some words on the screen, however far apart they are.
  const placeOf = async (wanted) => {
    await shows(wanted);
    return rows.filter({ hasText: wanted }).first().evaluate((row, wanted) => {
      const walker = document.createTreeWalker(row, NodeFilter.SHOW_TEXT);
      const found = row.textContent.match(wanted.replaceAll(" ", "\\s+"));
      let offset = found.index + (found[0].length >> 1);
      while (walker.nextNode().length <= offset) offset -= walker.currentNode.length;
      const range = new Range();
      range.setStart(walker.currentNode, offset);
      range.setEnd(walker.currentNode, offset + 1);
      const { x, y, width, height } = range.getBoundingClientRect();
      return [x + width / 2, y + height / 2];
    }, wanted);
  };

  // Runs an action from the palette.
  const command = (name) => page.keyboard.type(`:${name}\n`);
  const picture = (name) => process.env.PICTURES && page.screenshot({ path: join(process.env.PICTURES, `${name}.png`) });
  return { page, requests, downloads, text, shows, placeOf, picture, press: (key) => page.keyboard.press(key), command };
}

test("every preset gives the same bytes natively and under Node", async () => {
  const module = await WebAssembly.compile(readFileSync(join(folder, wasmName)));
  const underNode = async (...args) => {
    const file = join(scratch, "output");
    const stdout = openSync(file, "w");
    const host = new WASI({ version: "preview1", args: ["laggard", ...args], stdout });
    const instance = await WebAssembly.instantiate(module, host.getImportObject());
    host.initialize(instance);
    assert.equal(instance.exports.start(), 0, args.join(" "));
    closeSync(stdout);
    return readFileSync(file);
  };
  const presets = native("list").toString().match(/(?<=^ {2})\S+/gm);
  assert.ok(presets.length > 40);
  const commands = presets.flatMap((preset) => [["run", preset, "--format", "json"], ["run", preset]]);
  commands.push(["why", "quorum", "last-read"], ["export", "split-brain", "--format", "svg"], ["check", "lesson-histories"], ["play", "--solve"]);
  for (const command of commands) assert.ok(native(...command).equals(await underNode(...command)), command.join(" "));
});

test("the first frame needs at most 2.8 MB", async (t) => {
  const megabits30 = { offline: false, latency: 20, downloadThroughput: 30e6 / 8, uploadThroughput: 10e6 / 8 };
  const { page, shows, requests } = await open(t, site, LAPTOP, (devtools) => devtools.send("Network.emulateNetworkConditions", megabits30));
  await shows(FIRST_FRAME);
  const seconds = (await page.evaluate(() => performance.now())) / 1000;
  const bytes = requests.reduce((sum, address) => sum + packed.get(basename(new URL(address).pathname) || "index.html").length, 0);
  t.diagnostic(`${bytes} bytes (brotli); first frame after ${seconds.toFixed(2)} s at 30 Mbit/s`);
  assert.ok(bytes <= MAX_BYTES_UNTIL_FIRST_FRAME, `${bytes} bytes`);
});

for (const [name, device] of Object.entries({ laptop: LAPTOP, phone: PHONE })) {
  test(`on a ${name}, w 2 r e show and explain a stale read, and a link leads back to that moment`, async (t) => {
    const { page, shows, press, command, picture } = await open(t, site, device);
    await shows(FIRST_FRAME);
    await picture(`${name}-start`);
    for (const key of [" ", "w", "2", "r"]) await press(key);
    await shows(/then read blue/);
    await press("e");
    await shows(/Why did Ann read color = "blue"/);
    await picture(`${name}-why`);
    await press("Escape");
    await press(".");
    await command("copy-command");
    const before = await shows(/Copied the link/);
    const link = await page.evaluate(() => navigator.clipboard.readText());
    assert.ok(link.startsWith(`${site}#favorite-color&v=`), link);

    const other = await open(t, link, device);
    const time = before.match(CLOCK)[1];
    await other.shows(/1 behind/);
    assert.equal((await other.shows(/PAUSED/)).match(CLOCK)[1], time);
    assert.doesNotMatch(await other.text(), /plays again|stopped the clock/);
    await other.picture(`${name}-link`);
    await other.press("g");
    await other.shows(/have converged/);
    assert.match(native("run", link).toString(), /1 read \(1 stale\)/);
  });
}

test("the search for what could go wrong finds a bad run, and Enter shows it", async (t) => {
  const { shows, press, command } = await open(t, site);
  await shows(FIRST_FRAME);
  for (const key of ["w", "g"]) await press(key);
  await shows(/have converged/);
  for (const key of ["2", "r"]) await press(key);
  await shows(/read +green/);
  await command("can a read be stale");
  await shows(/stale read +can happen/);
  await press("Enter");
  await shows(/u your run/);
});

test("on a phone, the bar of keys and taps on cards and answers do it all", async (t) => {
  const { page, shows, placeOf, picture } = await open(t, site, PHONE);
  const key = (name) => page.getByRole("button", { name, exact: true }).tap();
  await shows(FIRST_FRAME);
  await key("pause");
  await key("write");
  await page.touchscreen.tap(...(await placeOf("2 lima")));
  await shows(/► 2 lima/);
  await key("read");
  await shows(/then read blue/);

  await page.goto(`${site}#lesson quorum`);
  await shows(/begin the lesson/);
  await key("next");
  await shows(/coordinator/);
  await key("next");
  await page.touchscreen.tap(...(await placeOf("b two")));
  await shows(/►\s+b/);
  await picture("phone-question");
  await key("next");
  await shows(/► . .*\(correct\)/);
});

test("#play opens the game; taps win a level, and the page remembers it", async (t) => {
  const { page, shows, placeOf, picture } = await open(t, `${site}#play`, PHONE);
  for (const choice of ["1 The old favorite", "Begin the story", "Delay this message"]) await page.touchscreen.tap(...(await placeOf(choice)));
  await shows(/You won/);
  await picture("phone-game");
  await page.reload();
  await shows(/1 of \d+ solved/);
  await page.getByRole("link", { name: /screen readers/ }).click();
  await page.getByRole("log").getByText(/Which level/).waitFor();
});

test("a lesson has its problems, and the native program grades a homework that outlasts a reload", async (t) => {
  const lesson = await open(t, `${site}#lesson conflicts`);
  await lesson.shows(/Two writes at once/);
  await lesson.command("practice");
  await lesson.shows(/Enter check/);
  for (const key of ["a", "Enter"]) await lesson.press(key);
  await lesson.shows(/remains, because/);

  const { page, shows, press } = await open(t, `${site}#lesson lag --student ann-lee --seed 7`);
  const download = page.waitForEvent("download", { timeout: 120_000 });
  for (let number = 1; number <= 6; number++) {
    await shows(new RegExp(`question ${number} of 6`));
    if (number === 4) {
      await page.reload();
      await shows(/question 4 of 6/);
    }
    for (const key of ["a", "Enter"]) await press(key);
  }
  const saved = await download;
  const file = `${await saved.path()}.${saved.suggestedFilename()}`;
  await saved.saveAs(file);
  // The file would be refused if the page had made other questions.
  assert.throws(() => native("grade", "lag", file, "--seed", "7"), ({ stdout }) => /ann-lee +fail +\d +6\n +reason: wrong: [\d ]+\n/.test(stdout));
});

const HOMEWORK = "#lesson part1 --student ann-lee --seed 2027";
const SMALL_PHONE = { ...PHONE, viewport: { width: 390, height: 664 } };
const storedHomework = readFileSync(join(root, "tests/stored/0.1.0-5105ed1bc/homework/ann-lee.part1.yaml"), "utf8");
const answersOf = (sheet) => [...sheet.matchAll(/^ {4}answer: ?(.*)$/gm)].map(([, letter]) => letter);

// Opens the homework in a browser in which the page of version 0.1.0 has stored the first `count`
// answers. The fingerprint in the file's name is not that of today's problems.
async function openBegunHomework(t, count, device) {
  let number = 0;
  const sheet = storedHomework.replace(/answer: .*/g, (answer) => (++number <= count ? answer : "answer:"));
  const opened = await open(t, `${site}#quorum`, device);
  const { page } = opened;
  await page.evaluate((files) => localStorage.setItem("laggard-files", files), JSON.stringify([[".1.ann-lee.part1.yaml", sheet]]));
  await page.goto(`${site}${HOMEWORK}`);
  const storedAnswers = async () => answersOf(await page.evaluate(() => JSON.parse(localStorage.getItem("laggard-files")).at(-1)[1]));
  return { ...opened, storedAnswers };
}

test("on a phone, a tap stores its own answer and not the neighbour's, and no button answers", async (t) => {
  const { page, shows, placeOf, storedAnswers } = await openBegunHomework(t, 22, SMALL_PHONE);
  await shows(/A list holds bread/);
  const choices = [...storedHomework.matchAll(/choices: \{(.*)\}/g)][22][1];
  for (const [, letter, word] of [...choices.matchAll(/\b([a-e]): "?(\w+)/g)].slice(0, 3)) {
    await page.touchscreen.tap(...(await placeOf(`${letter} ${word}`)));
    await shows(new RegExp(`►\\s+${letter}`));
    assert.equal((await storedAnswers())[22], letter);
  }

  const key = (name) => page.getByRole("button", { name, exact: true }).tap();
  await key("why?");
  await shows(/that button does nothing/);
  await key("next");
  await shows(/bread\+rice/);
  assert.deepEqual(await storedAnswers(), [...answersOf(storedHomework).slice(0, 22), "c", ""]);
});

test("a correction after the download gives a new one, and so does quitting with a new answer", async (t) => {
  const downloaded = async ({ page, press }, keys) => {
    const download = page.waitForEvent("download");
    for (const key of keys) await press(key);
    return answersOf(readFileSync(await (await download).path(), "utf8"));
  };
  const finished = await openBegunHomework(t, 23);
  await finished.shows(/24 of 24/);
  assert.equal((await downloaded(finished, ["a", "Enter"]))[23], "a");
  await finished.press("N");
  await finished.shows(/►\s+a/);
  assert.equal((await downloaded(finished, ["b"]))[23], "b");

  const begun = await openBegunHomework(t, 1);
  await begun.shows(/question 2 of 24/);
  assert.deepEqual((await downloaded(begun, ["b", "q"])).slice(1, 3), ["b", ""]);
});

const FILE = "ann-lee.part1.yaml";
const UNFINISHED_FILE = "ann-lee.part1.unfinished.yaml";

// Returns the name, the answers and the path of the file that `act` makes the page download.
async function downloadAfter(page, act) {
  const [download] = await Promise.all([page.waitForEvent("download"), act()]);
  const name = download.suggestedFilename();
  const path = join(mkdtempSync(join(scratch, "download-")), name);
  await download.saveAs(path);
  return { name, path, answers: answersOf(readFileSync(path, "utf8")) };
}

const endOf = (page) => page.getByRole("link", { name: "Begin again" }).waitFor();

// Returns a function that draws a whole number below its argument.
function randomNumbers(seed) {
  let count = 0;
  return (limit) => hash("sha256", `${seed} ${count++}`, "buffer").readUInt32BE() % limit;
}

test("with reloads at random points, the last download has every answer, and no other has its name", async (t) => {
  const seed = process.env.LAWS_SEED ?? 0;
  t.diagnostic(`LAWS_SEED=${seed}`);
  const random = randomNumbers(seed);
  const { page, shows, press, downloads } = await open(t, `${site}${HOMEWORK}`);
  const answers = Array.from({ length: 24 }, () => "ab"[random(2)]);
  // Even points come before an answer, and odd ones between it and Enter.
  const reloads = new Set([47 - random(2), ...Array.from({ length: 5 }, () => random(48))]);
  const reload = async () => {
    if (random(2)) {
      await press("q");
      await endOf(page);
    }
    await page.reload();
  };

  for (const [index, letter] of answers.entries()) {
    const question = new RegExp(`question ${index + 1} of 24`);
    await shows(question);
    if (reloads.has(2 * index)) await reload();
    await shows(question);
    await shows(/Enter next question/);
    await press(letter);
    await shows(new RegExp(`►\\s+${letter}`));
    await (reloads.has(2 * index + 1) ? reload() : press("Enter"));
  }
  await shows(/answered 24 of 24/);
  await press("q");
  await endOf(page);
  if (!downloads.some((download) => download.suggestedFilename() === FILE)) await page.waitForEvent("download");

  const names = downloads.map((download) => download.suggestedFilename());
  assert.deepEqual(names, [...Array(names.length - 1).fill(UNFINISHED_FILE), FILE]);
  assert.deepEqual(answersOf(readFileSync(await downloads.at(-1).path(), "utf8")), answers);
});

test("stored answers count as downloaded only after a download, which says if it is unfinished", async (t) => {
  const { page, shows, press, downloads } = await openBegunHomework(t, 3);
  await shows(/question 4 of 24/);
  const first = await downloadAfter(page, () => press("q"));
  assert.equal(first.name, UNFINISHED_FILE);
  assert.deepEqual(first.answers.filter(Boolean), answersOf(storedHomework).slice(0, 3));
  assert.throws(() => native("grade", "part1", first.path, "--seed", "2027"), ({ stdout }) => /ann-lee +fail +\d +24\n/.test(stdout));

  // Neither quitting without news nor a correction downloads anything.
  await page.reload();
  await shows(/question 4 of 24/);
  await press("q");
  await endOf(page);
  await page.reload();
  await shows(/question 4 of 24/);
  await press("N");
  await shows(/question 3 of 24/);
  for (const letter of "ab") {
    await press(letter);
    await shows(new RegExp(`►\\s+${letter}`));
  }
  assert.equal((await downloadAfter(page, () => press("q"))).answers[2], "b");
  assert.equal(downloads.length, 2);
});

test("a complete homework opens at its last page, and is downloaded once unless the student asks again", async (t) => {
  const { page, shows, picture, downloads } = await openBegunHomework(t, 24, SMALL_PHONE);
  await shows(/answered 24 of 24/);
  if (downloads.length === 0) await page.waitForEvent("download");
  await page.reload();
  await shows(/Hand/);
  const again = await downloadAfter(page, () => page.getByRole("button", { name: "file" }).tap());
  assert.deepEqual([again.name, again.answers, downloads.length], [FILE, answersOf(storedHomework), 2]);
  assert.match(await shows(/saved ann-lee/), /answered 24 of 24/);
  await picture("phone-last-page");
  await page.getByRole("button", { name: "back" }).tap();
  await shows(/question 24 of 24/);
});

test("as text, quitting at once downloads the answers of an earlier sitting", async (t) => {
  const { page, shows } = await openBegunHomework(t, 3);
  await shows(/question 4 of 24/);
  await page.getByRole("link", { name: /screen readers/ }).click();
  await page.getByRole("log").getByText(/question 4 of 24/).waitFor();
  assert.doesNotMatch(await page.getByRole("log").innerText(), /unfinished/);
  const { answers } = await downloadAfter(page, () => page.keyboard.type("quit\n"));
  assert.equal(answers.filter(Boolean).length, 3);
});

test("on a phone, a homework shows its question's number and what was skipped, and goes back", async (t) => {
  const { page, shows, picture } = await open(t, `${site}${HOMEWORK}`, SMALL_PHONE);
  for (const [place, name] of [[/question 1 of 24/, "next"], [/question 2 of 24, 1 skipped/, "next"], [/question 3 of 24, 2 skipped/, "back"]]) {
    await shows(place);
    await page.getByRole("button", { name }).tap();
  }
  await shows(/question 2 of 24, 1 skipped/);
  await picture("phone-homework");
});

// Waits until the storage of a tab has a text, which another tab's process may take a moment to pass on.
const hasStored = ({ page }, text) => page.waitForFunction((text) => Object.values(localStorage).join().includes(text), text);

test("two tabs keep each other's answers, and the later answer to a question counts", async (t) => {
  const answer = async (tab, number, letter) => {
    await tab.page.bringToFront();
    await tab.shows(new RegExp(`question ${number} of 24`));
    await tab.press(letter);
    await tab.shows(new RegExp(`►\\s+${letter}`));
  };
  const one = await open(t, `${site}${HOMEWORK}`);
  await one.shows(/question 1 of 24/);
  const other = await openTab(t, one.page.context(), `${site}${HOMEWORK}`);
  await other.shows(/question 1 of 24/);
  await answer(one, 1, "a");
  await hasStored(other, "answer: a");
  await answer(other, 1, "b");
  await hasStored(one, "answer: b");
  await answer(one, 1, "a");
  await hasStored(other, "answer: a");
  await other.press("Enter");
  await answer(other, 2, "b");
  await hasStored(one, "answer: b");
  await one.page.bringToFront();
  assert.deepEqual((await downloadAfter(one.page, () => one.press("q"))).answers.slice(0, 3), ["a", "b", ""]);
});

test("two tabs keep each other's wins and those of an earlier version, and Game leads back to the levels", async (t) => {
  const one = await open(t, `${site}#play old-color`);
  await one.shows(/Begin the story/);
  // The other tab wins a level while this one is open.
  const other = await openTab(t, one.page.context(), `${site}#play`);
  await other.shows(/0 of \d+ solved/);
  await other.page.evaluate(() => localStorage.setItem("laggard-progress", '{"github-2018":{"moves":1,"cured":true}}'));
  await hasStored(one, "github-2018");
  await one.page.bringToFront();
  for (const choice of ["Begin the story", "Delay this message"]) await one.page.mouse.click(...(await one.placeOf(choice)));
  await one.shows(/You won/);
  await hasStored(other, "old-color");

  await other.page.bringToFront();
  await other.press("Enter");
  await other.shows(/Begin the story/);
  await other.page.getByRole("link", { name: "Game" }).click();
  await other.shows(/2 of \d+ solved/);
  await other.press("Enter");
  await other.shows(/Begin the story/);
});

test("a link that lacks an option or has a wrong value says which", async (t) => {
  await (await open(t, `${site}#lesson part1 --student "Ann Lee"`, SMALL_PHONE)).shows(/this link lacks --seed/);
  await (await open(t, `${site}#--theme pink quorum`)).shows(/possible values/);
});

test("the page in one file asks the network for nothing, and saves files as downloads", async (t) => {
  const { page, shows, press, command, requests } = await open(t, `${oneFile}#split-brain`);
  await shows(FIRST_FRAME);
  await press("w");
  const saved = async (name) => {
    const download = page.waitForEvent("download");
    await command(name);
    return (await download).path();
  };
  assert.match(native("run", await saved("save")).toString(), /wrote/);
  await command("record");
  await press("r");
  const recording = readFileSync(await saved("record"), "utf8").trim().split("\n").map((line) => JSON.parse(line));
  assert.ok(recording.length > 2);
  assert.deepEqual(requests, [oneFile]);
});

test("a link carries a preset of one's own, and says if it is from a newer version or damaged", async (t) => {
  const file = join(scratch, "own.yaml");
  writeFileSync(file, "title: Grüße aus Köln\ndata: {city: Köln}\n");
  const link = native("export", file, "--format", "link", "--page", site).toString().trim();
  await (await open(t, link)).shows("Grüße aus Köln");
  await (await open(t, link.replace(/v=[^&]*/, "v=99.0.0"))).shows(/which is newer/);
  await (await open(t, `${link}&moment=AAAA`)).shows(/damaged/);
});

test("a link says if its story may have changed, or has", async (t) => {
  const old = new URL("../../tests/stored/0.1.0-b3cac85bc/runs/mariadb-behind.links", import.meta.url);
  const link = readFileSync(old, "utf8").trim().replace(/^[^#]*/, site);
  await (await open(t, link)).shows(/the rules of MariaDB/);

  const saved = new URL("../../tests/stored/0.2.0/runs/favorite-color.yaml", import.meta.url);
  const file = join(scratch, "other-result.yaml");
  writeFileSync(file, readFileSync(saved, "utf8").replace(/stale_reads: \d+/, "stale_reads: 77"));
  const changed = native("export", file, "--format", "link", "--page", site).toString().trim();
  await (await open(t, changed)).shows(/77/);
});

test("a wrong address gets the list of presets, below a header that fits a phone", async (t) => {
  const { page, shows } = await open(t, `${site}#nonsense`, PHONE);
  const text = await shows(/Presets: Enter replaces/);
  assert.match(text, /nonsense/);
  assert.doesNotMatch(text, /laggard list|help:/);
  assert.ok(await page.locator("header").evaluate((header) => header.scrollWidth <= header.clientWidth));
});

test("a playable handout opens its lesson, and a handout links to it", async (t) => {
  const playable = join(scratch, "laggard.html");
  const handout = join(scratch, "handout.html");
  native("handout", "cap", "--playable", join(folder, "laggard.html"), "-o", playable);
  await (await open(t, pathToFileURL(playable).href)).shows("CAP and PACELC");
  native("handout", "lag", "--page", "laggard.html", "-o", handout);
  const { page, shows } = await open(t, pathToFileURL(handout).href);
  await page.getByRole("link", { name: "Play it in your browser" }).click();
  await shows("Lag, and the time");
});

test("--linear is a log and a field that screen readers know", async (t) => {
  const { page } = await open(t, `${site}#favorite-color`);
  await page.getByRole("link", { name: /screen readers/ }).click();
  const log = page.getByRole("log");
  await log.getByText(/oslo/).first().waitFor();
  await page.getByRole("textbox", { name: "Command" }).fill("write green");
  await page.keyboard.press("Enter");
  await log.getByText(/wrote.*green/).waitFor();
});

test("the keys work after a click on the header, on the screen and as text", async (t) => {
  const { page, shows, press } = await open(t, site);
  await shows(FIRST_FRAME);
  // xterm.js reads a capital letter from another event than a small one, and Esc has no character.
  for (const [key, result] of [["w", /green/], ["K", /choose/], ["Escape", /Tab views/]]) {
    await page.getByRole("heading").click();
    await press(key);
    await shows(result);
  }

  await press("F2");
  await press("Enter");
  await page.getByRole("log").getByText(/oslo/).first().waitFor();
  await page.getByRole("heading").click();
  await page.keyboard.type("write green\n");
  await page.getByRole("log").getByText(/wrote.*green/).waitFor();
});

test("on a phone, the key for typing opens the keyboard again after a tap on the header", async (t) => {
  const { page, shows } = await open(t, site, PHONE);
  await shows(FIRST_FRAME);
  const type = page.getByRole("button", { name: "type" });
  const modes = [];
  for (const place of [type, page.getByRole("heading"), type, type]) {
    await place.tap();
    modes.push(await page.evaluate(() => document.activeElement.inputMode));
  }
  assert.deepEqual(modes, ["text", "", "text", "none"]);
});

test("the browser keeps its own keys, and a link has the focus at the end", async (t) => {
  const { page, shows, press } = await open(t, site);
  await shows(FIRST_FRAME);
  const keydown = await page.evaluateHandle(() => {
    const seen = {};
    addEventListener("keydown", (event) => (seen.last = event), { capture: true });
    return seen;
  });
  for (const key of ["Control+c", "Control+f", "Control+l", "Control+r", "Control+z", "Control+Shift+O", "Alt+d", "F5", "F6", "F11", "F12"]) {
    await press(key);
    assert.equal(await keydown.evaluate(({ last }) => last.defaultPrevented), false, key);
  }

  await page.evaluate(() => navigator.clipboard.writeText("split-br"));
  await press("Control+o");
  await shows(/Presets/);
  await press("Control+v");
  await shows(/split-br(?!ain)/);
  await press("Escape");
  await shows(/Tab views/);
  await press("q");
  await page.getByRole("link", { name: "Begin again" }).and(page.locator(":focus")).waitFor();
});

test("a name in the address may have quotes, and as text a question keeps its lines", async (t) => {
  const { page, shows } = await open(t, `${site}#lesson gossip --student "Ann Lee" --seed 3`);
  await shows(/question 1 of 6/);
  await page.getByRole("link", { name: /screen readers/ }).click();
  await page.getByRole("log").getByText(/homework of Ann Lee\./).waitFor();
  await page.getByRole("log").getByText(/^2\. \w+ and \w+$/).waitFor();
});

async function drop(page, bytes) {
  const dataTransfer = await page.evaluateHandle((content) => {
    const transfer = new DataTransfer();
    transfer.items.add(new File([new Uint8Array(content)], "a & b.yaml"));
    return transfer;
  }, [...bytes]);
  await page.dispatchEvent("#screen", "drop", { dataTransfer });
}

test("a file that is dropped a second time opens again", async (t) => {
  const { page, shows, press } = await open(t, site);
  await shows(FIRST_FRAME);
  for (let count = 0; count < 2; count++) {
    await Promise.all([page.waitForEvent("load"), drop(page, Buffer.from("title: Dropped\n"))]);
    await shows(/Dropped/);
    await press("q");
    await endOf(page);
  }
});

test("a dropped file opens, and its mistakes come with its name", async (t) => {
  for (const [bytes, expected] of [
    [Buffer.from("title: Grüße aus Köln\n"), /Grüße aus Köln/],
    [Buffer.from("title: Mine\nnetwrok: {}\n"), /a & b\.yaml:2/],
    [Buffer.from("title: Köln\n", "latin1"), /UTF-8/],
  ]) {
    const { page, shows, text } = await open(t, site);
    await shows(FIRST_FRAME);
    await drop(page, bytes);
    await shows(expected);
    assert.doesNotMatch(await text(), /the link|this link/);
  }
});

test("what needs the native program says so", async (t) => {
  for (const words of ["serve quorum", "notes", "--serve=lan quorum", "play --serve=lan"]) await (await open(t, `${site}#${words}`)).shows(/Install laggard/);
  const { shows, command } = await open(t, site);
  await shows(FIRST_FRAME);
  await command("join");
  await shows(/Install laggard/);
});

test("messages move smoothly, and an idle page rests", async (t) => {
  let devtools;
  const { page, shows, press } = await open(t, site, LAPTOP, (session) => (devtools = session).send("Performance.enable", { timeDomain: "threadTicks" }));
  const busy = async () => (await devtools.send("Performance.getMetrics")).metrics.find(({ name }) => name === "TaskDuration").value;
  // Counts the frames of the display in which the screen has changed.
  const countFrames = (milliseconds) => page.evaluate((milliseconds) => new Promise((done) => {
    let count = 0;
    new MutationObserver(() => (count += 1)).observe(document.querySelector(".xterm-rows"), { childList: true, subtree: true });
    setTimeout(() => done(count), milliseconds);
  }), milliseconds);
  await shows(FIRST_FRAME);
  await countFrames(1_000);
  const before = await busy();
  assert.equal(await countFrames(3_000), 0, "an idle page draws nothing");
  const idle = ((await busy()) - before) / 3;
  await press("w");
  await press("g");
  const moving = await countFrames(1_000);
  t.diagnostic(`${moving} frames a second while messages move; idle: ${(idle * 100).toFixed(2)} % of a core`);
  assert.ok(moving > 0);
});

// The page around laggard: a terminal or a log of lines, keys for touch screens, downloads and the
// clipboard. The part of its address after `#` is the program's argument, which `crates/laggard-screen/src/link.rs`
// parses.

import { FitAddon } from "@xterm/addon-fit";
import { Terminal } from "@xterm/xterm";
import { startProgram } from "./program.js";

// The columns and rows that suit the program, best first. It needs at least one of the last two.
const SIZES = [[110, 34], [80, 24], [44, 28], [60, 18], [40, 28]];
const FONT_SIZES = { largest: 17, readable: 11, smallest: 6 };
// Returns the sequence that asks for the first of these actions that is possible. `crates/laggard-screen/src/tui/keys/table.rs`
// has their names. A letter would mean something else in a question or a text field.
const action = (...names) => `\x1b]7001;${names.join(" ")}\x07`;
const TOUCH_KEYS = [
  ["write", action("write")], ["read", action("read")], ["why?", action("explain")], ["cut", action("isolate")],
  ["heal", action("heal")], ["pause", action("pause")], ["undo", action("undo")], ["next", action("reveal", "tell-on")],
  ["view", action("next-view")], ["↑", "\x1b[A"], ["↓", "\x1b[B"], ["Enter", "\r"],
  ["Esc", "\x1b"], ["link", action("copy-command")], ["help", action("help")], ["type", null],
];
// In a homework, these take the place of the touch keys that they name.
const HOMEWORK_KEYS = { undo: ["back", action("tell-back")], link: ["file", action("save")] };

// The touch keys for `laggard play`.
const GAME_KEYS = [["↑", "\x1b[A"], ["↓", "\x1b[B"], ["←", "\x1b[D"], ["→", "\x1b[C"], ["Enter", "\r"], ["undo", "u"], ["hint", "h"], ["levels", "\x1b"]];
// The Esc key in the kitty keyboard protocol.
const ESCAPE_KEY = "\x1b[27;1u";
// The keys that `crates/laggard-screen/src/tui/keys/table.rs` combines with Ctrl, apart from those that every page leaves
// to the browser. Key codes are what xterm.js reads, and they also work in a layout without these letters.
const CONTROL_KEYS = { backspace: 8, left: 37, right: 39, h: 72, o: 79, u: 85, w: 87, y: 89 };
// The program uses Tab, so this key leads from its screen to the links.
const LEAVE_KEY = "F2";
// The hidden file of `crates/laggard-screen/src/tui/files/progress.rs` has an item of its own, so no homework displaces it.
const PROGRESS = { file: ".play.json", item: "laggard-progress" };
// The program keeps the answers of each homework in a hidden file. The latest ones are stored.
const HIDDEN_FILES = { item: "laggard-files", limit: 20 };

const $ = (id) => document.getElementById(id);
const element = (name, properties) => Object.assign(document.createElement(name), properties);
const encode = (text) => new TextEncoder().encode(text);
const fromBase64 = (text) => Uint8Array.fromBase64?.(text) ?? Uint8Array.from(atob(text), (letter) => letter.charCodeAt(0));
const isGame = /^#play(%20|&|$)/.test(location.hash);
const isHomework = location.hash.split("&")[0].includes("--student");
const isTouch = matchMedia("(pointer: coarse)").matches;

let hasEnded = false;

// Returns true if a key press keeps the meaning that it has in any other page.
function isBrowserKey(event) {
  if (hasEnded || event.metaKey || event.altKey) return true;
  if (event.ctrlKey) return event.shiftKey || !Object.values(CONTROL_KEYS).includes(event.keyCode);
  // F1 opens the help in a list.
  return event.key !== "F1" && /^(F\d+|Insert|Control|Shift)$/.test(event.key);
}

// Calls `take` for each key of the program that is pressed while `field` lacks the focus, as after a
// click on the header. The keys that choose and follow a link stay with the browser.
function onStrayKey(field, take) {
  addEventListener("keydown", (event) => {
    const isForLink = event.key === "Tab" || (["Enter", " "].includes(event.key) && event.target.closest("a, button"));
    if (event.target !== field && !isForLink && !isBrowserKey(event)) take(event);
  });
}

// Returns the WebAssembly module. laggard.html contains it, because a `file://` page cannot fetch.
async function loadProgram() {
  const { textContent, dataset } = $("program");
  if (!dataset.src) {
    const packed = new Response(fromBase64(textContent)).body;
    return new Response(packed.pipeThrough(new DecompressionStream("gzip"))).arrayBuffer();
  }
  const response = await fetch(dataset.src);
  if (!response.ok) throw new Error(`${dataset.src}: ${response.status} ${response.statusText}`);
  return response.arrayBuffer();
}

// Opens the text display for screen readers. Like `openTerminal`, it passes input to `send`, and
// returns its size and a function `show` for the program's output.
function openLines(send) {
  $("lines").hidden = false;
  const log = $("log");
  const field = $("lines").querySelector("input");
  const append = (textContent, className = "") => {
    log.append(element("p", { textContent, className }));
    log.scrollTop = log.scrollHeight;
  };
  field.form.addEventListener("submit", (event) => {
    event.preventDefault();
    const line = field.value;
    field.value = "";
    append(`> ${line}`, "typed");
    send(encode(`${line}\n`));
  });

  field.focus();
  // The space bar and the arrows scroll the log.
  onStrayKey(field, ({ key }) => /^\S$/u.test(key) && field.focus());
  const decoder = new TextDecoder();
  let unfinished = "";
  const show = (bytes) => {
    const lines = (unfinished + decoder.decode(bytes, { stream: true })).split("\n");
    unfinished = lines.pop();
    for (const line of lines.filter(Boolean)) append(line);
  };
  return { cols: 80, rows: 24, show };
}

function openTerminal(send) {
  $("screen").hidden = false;
  $("keys").hidden = false;
  const style = getComputedStyle(document.documentElement);
  const terminal = new Terminal({
    fontFamily: '"DejaVu Sans Mono", Menlo, Consolas, monospace',
    convertEol: true,
    theme: { background: style.getPropertyValue("--back"), foreground: style.getPropertyValue("--text") },
  });

  addTouchKeys(terminal);
  const fit = new FitAddon();
  terminal.loadAddon(fit);
  terminal.open($("screen"));
  // A tap on a card must not bring up the phone's keyboard; the key "type" does.
  if (isTouch) terminal.textarea.inputMode = "none";
  shareKeyboard(terminal);
  terminal.focus();

  const fitScreen = () => {
    fitFont(terminal, fit);
    keepUnchangedRows();
  };
  fitScreen();
  addEventListener("resize", fitScreen);

  // A bare escape byte and a quickly typed [ or O would be read as the start of a sequence.
  terminal.onData((text) => send(encode(text === "\x1b" ? ESCAPE_KEY : text)));
  terminal.onResize(({ cols, rows }) => send(encode(`\x1b[8;${rows};${cols}t`)));
  terminal.parser.registerOscHandler(52, (text) => {
    copy(new TextDecoder().decode(fromBase64(text.split(";")[1])));
    return true;
  });
  return { cols: terminal.cols, rows: terminal.rows, show: (bytes) => terminal.write(bytes) };
}

// Gives the terminal the keys of the program wherever the focus is, and no others.
function shareKeyboard(terminal) {
  const { textarea } = terminal;
  textarea.ariaLabel = `The screen of laggard. Press ${LEAVE_KEY} for the link to a version as text.`;
  // A character that needs Alt or AltGr still arrives, with the event that follows `keydown`.
  terminal.attachCustomKeyEventHandler((event) => event.type !== "keydown" || !isBrowserKey(event));
  textarea.addEventListener("keydown", (event) => event.key === LEAVE_KEY && $("as-lines").focus());
  onStrayKey(textarea, (event) => {
    terminal.focus();
    const isUnhandled = textarea.dispatchEvent(new KeyboardEvent("keydown", event));
    if (!isUnhandled) event.preventDefault();
  });
}

// Skips rows that have not changed. xterm.js 6.0 rebuilds every row between the first and the last
// changed one. The clock is at the top and the messages are near the bottom, so the browser would
// otherwise lay out and paint the whole screen for each frame.
function keepUnchangedRows() {
  for (const row of document.querySelectorAll(".xterm-rows > div")) {
    row.replaceChildren = (...spans) => {
      const isSame = spans.length === row.childNodes.length && spans.every((span, at) => span.isEqualNode(row.childNodes[at]));
      if (!isSame) Element.prototype.replaceChildren.apply(row, spans);
    };
  }
}

// Calls `use` with the local storage. If the browser refuses that, a reload forgets all progress.
function withStorage(use) {
  try {
    return use(localStorage);
  } catch {
    return null;
  }
}

// Chooses the first of `SIZES` that fits with a readable font, and the largest font for that size.
function fitFont(terminal, fit) {
  const fits = (fontSize, sizes) => {
    terminal.options.fontSize = fontSize;
    const room = fit.proposeDimensions();
    return sizes.some(([cols, rows]) => room?.cols >= cols && room?.rows >= rows);
  };
  const search = (smallest, sizes) => {
    for (let size = FONT_SIZES.largest; size >= smallest; size -= 0.5) {
      if (fits(size, sizes)) return true;
    }
    return false;
  };
  const isReadable = SIZES.some((size) => search(FONT_SIZES.readable, [size]));
  if (!isReadable) search(FONT_SIZES.smallest, SIZES);
  fit.fit();
}

function addTouchKeys(terminal) {
  const keys = isHomework ? TOUCH_KEYS.map((key) => HOMEWORK_KEYS[key[0]] ?? key) : TOUCH_KEYS;
  for (const [textContent, key] of isGame ? GAME_KEYS : keys) {
    const button = element("button", { textContent });
    // This keeps the focus in the terminal, so the phone's keyboard neither opens nor closes.
    button.addEventListener("mousedown", (event) => event.preventDefault());
    button.addEventListener("click", () => {
      if (key) return terminal.input(key);
      // A tap on the header takes the focus, which closes the keyboard.
      const isOpen = terminal.textarea.inputMode === "text" && document.activeElement === terminal.textarea;
      terminal.textarea.inputMode = isOpen ? "none" : "text";
      terminal.blur();
      terminal.focus();
    });
    $("keys").append(button);
  }
}

// If the browser refuses the clipboard, the user gets the text to copy by hand.
async function copy(text) {
  try {
    await navigator.clipboard.writeText(text);
  } catch {
    prompt("Copy this:", text);
  }
}

function download(name, bytes) {
  element("a", { download: name, href: URL.createObjectURL(new Blob([bytes])) }).click();
}

// Returns the texts of the stored files by their names, the oldest first.
function storedFiles() {
  return withStorage((storage) => new Map(JSON.parse(storage.getItem(HIDDEN_FILES.item)))) ?? new Map();
}

// The files whose latest text the browser has refused to store. Their stored text is out of date.
const unstored = new Set();

function storedFile(name) {
  const text = name === PROGRESS.file ? withStorage((storage) => storage.getItem(PROGRESS.item)) : storedFiles().get(name);
  return text && !unstored.has(name) ? encode(text) : null;
}

function store(name, text) {
  if (name === PROGRESS.file) return localStorage.setItem(PROGRESS.item, text);
  const files = storedFiles();
  files.delete(name);
  files.set(name, text);
  localStorage.setItem(HIDDEN_FILES.item, JSON.stringify([...files].slice(-HIDDEN_FILES.limit)));
}

// Stores a hidden file, and downloads any other.
function onFile(name, bytes) {
  if (!name.startsWith(".")) return download(name, bytes);
  try {
    store(name, new TextDecoder().decode(bytes));
  } catch {
    if (!unstored.has(name)) showNotice("This browser does not store your work. Finish before you close or reload the page.");
    unstored.add(name);
  }
}

function showNotice(...parts) {
  $("notice").replaceChildren(...parts);
  $("notice").hidden = false;
  dispatchEvent(new Event("resize"));
}

// Starts the program anew with `link`. The browser would ignore a link to the present address.
function follow(link) {
  const before = location.href;
  location.hash = link;
  if (location.href === before) location.reload();
}

function onHeaderClick(event) {
  const link = event.target.closest("a");
  if (!link || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
  event.preventDefault();
  follow(link.hash);
}

function onExit(status) {
  const again = element("a", { href: "", textContent: "Begin again" });
  again.addEventListener("click", (event) => {
    event.preventDefault();
    // The same address would fail again. A change of the address reloads the page.
    if (status !== 0 && location.hash) location.hash = "";
    else location.reload();
  });
  showNotice(status === 0 ? "laggard has ended. " : "laggard has ended with an error. ", again);
  hasEnded = true;
  again.focus();
}

// A preset or a saved session that is dropped on the page opens as a link.
async function onDrop(event, isLinear) {
  event.preventDefault();
  const [file] = event.dataTransfer.files;
  if (!file) return;
  const letters = Array.from(new Uint8Array(await file.arrayBuffer()), (byte) => String.fromCharCode(byte));
  const text = btoa(letters.join("")).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
  const link = `#file=${encodeURIComponent(file.name)}&preset=${text}`;
  follow(isLinear ? linearLink(link) : link);
}

// Returns the link that opens the same run as text, with `--linear`.
function linearLink(link) {
  const command = /^#(play|lesson)(?=%20|&|$)/;
  if (command.test(link)) return link.replace(command, "#$1%20--linear");
  return `--linear%20${link.slice(1).replace(/^(?=\w+=)/, "&")}`;
}

async function main() {
  addEventListener("hashchange", () => location.reload());
  document.querySelector("nav").addEventListener("click", onHeaderClick);

  // `laggard handout --playable` writes its link into the page.
  const link = location.hash || document.querySelector("meta[name=laggard-run]").content || "#";
  const isLinear = link.split("&")[0].includes("--linear");
  $("as-lines").hidden = isLinear;
  $("as-lines").hash = linearLink(link);
  addEventListener("dragover", (event) => event.preventDefault());
  addEventListener("drop", (event) => onDrop(event, isLinear));

  const wasm = await loadProgram();
  $("notice").hidden = true;
  let send = () => {};
  const openDisplay = isLinear ? openLines : openTerminal;
  const { cols, rows, show } = openDisplay((bytes) => send(bytes));

  const variables = {
    COLUMNS: cols,
    LINES: rows,
    TERM: "xterm-256color",
    COLORTERM: "truecolor",
    LANG: "C.UTF-8",
    LAGGARD_PAGE: location.href.split("#")[0],
  };
  const env = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
  send = await startProgram(wasm, { args: [link], env, onOutput: show, onFile, storedNames: storedFiles().keys(), storedFile, onExit });
}

main().catch((error) => showNotice(`laggard could not start: ${error.message}. It needs a browser from 2023 or later.`));

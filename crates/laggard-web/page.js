// The page around laggard: a terminal or a log of lines, keys for touch screens, downloads and the clipboard.
// What stands behind the `#` of its address is the program's argument; `src/lab/link.rs` reads it.

import { FitAddon } from "@xterm/addon-fit";
import { Terminal } from "@xterm/xterm";
import { startProgram } from "./program.js";

// Columns and rows that suit the program, the best first; it needs one of the last two.
const SIZES = [[110, 34], [80, 24], [44, 28], [60, 18], [40, 28]];
const FONT_SIZES = { largest: 17, readable: 11, smallest: 6 };
const TOUCH_KEYS = [
  ["write", "w"], ["read", "r"], ["why?", "e"], ["cut", "p"], ["heal", "P"], ["pause", " "], ["undo", "u"], ["next", "n"],
  ["view", "\t"], ["↑", "\x1b[A"], ["↓", "\x1b[B"], ["Enter", "\r"], ["Esc", "\x1b"], ["link", ":copy-command\r"], ["help", "?"], ["type", null],
];

// The keys that `laggard play` has.
const GAME_KEYS = [["↑", "\x1b[A"], ["↓", "\x1b[B"], ["←", "\x1b[D"], ["→", "\x1b[C"], ["Enter", "\r"], ["undo", "u"], ["hint", "h"], ["levels", "\x1b"]];
// `src/tui/game/progress_file.rs` sends the solved levels in this escape sequence.
const PROGRESS = { sequence: 7000, item: "laggard-progress" };

const $ = (id) => document.getElementById(id);
const element = (name, properties) => Object.assign(document.createElement(name), properties);
const encode = (text) => new TextEncoder().encode(text);
const fromBase64 = (text) => Uint8Array.fromBase64?.(text) ?? Uint8Array.from(atob(text), (letter) => letter.charCodeAt(0));
const isGame = /^#play(%20|&|$)/.test(location.hash);
const isTouch = matchMedia("(pointer: coarse)").matches;

// The page in one file has the program inside, because a `file://` page can fetch nothing.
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

// Each of the two displays returns its size, `show` for the program's output, and calls `send` with input.
function openLines(send) {
  $("lines").hidden = false;
  const [log, field] = [$("log"), $("lines").querySelector("input")];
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
  $("screen").hidden = $("keys").hidden = false;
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
  terminal.focus();
  const fitScreen = () => {
    fitFont(terminal, fit);
    keepUnchangedRows();
  };
  fitScreen();
  addEventListener("resize", fitScreen);
  terminal.onData((text) => send(encode(text)));
  terminal.onResize(({ cols, rows }) => send(encode(`\x1b[8;${rows};${cols}t`)));
  terminal.parser.registerOscHandler(52, (text) => {
    copy(new TextDecoder().decode(fromBase64(text.split(";")[1])));
    return true;
  });
  terminal.parser.registerOscHandler(PROGRESS.sequence, (text) => {
    withStorage((storage) => storage.setItem(PROGRESS.item, text));
    return true;
  });
  return { cols: terminal.cols, rows: terminal.rows, show: (bytes) => terminal.write(bytes) };
}

// xterm.js 6.0 builds all rows anew from the first changed one to the last. With the clock at the top and the messages near the
// bottom, the browser would lay out and paint the whole screen for each picture.
function keepUnchangedRows() {
  for (const row of document.querySelectorAll(".xterm-rows > div")) {
    row.replaceChildren = (...spans) => {
      const isSame = spans.length === row.childNodes.length && spans.every((span, at) => span.isEqualNode(row.childNodes[at]));
      if (!isSame) Element.prototype.replaceChildren.apply(row, spans);
    };
  }
}

// A browser may refuse its storage; then the game begins anew each time.
function withStorage(use) {
  try {
    return use(localStorage);
  } catch {
    return null;
  }
}

// The best size at which the letters are still readable, with the largest letters that give it.
function fitFont(terminal, fit) {
  const fits = (fontSize, sizes) => {
    terminal.options.fontSize = fontSize;
    const room = fit.proposeDimensions();
    return sizes.some(([cols, rows]) => room?.cols >= cols && room?.rows >= rows);
  };
  const search = (smallest, sizes) => {
    for (let size = FONT_SIZES.largest; size >= smallest; size -= 0.5) if (fits(size, sizes)) return true;
    return false;
  };
  if (!SIZES.some((size) => search(FONT_SIZES.readable, [size]))) search(FONT_SIZES.smallest, SIZES);
  fit.fit();
}

function addTouchKeys(terminal) {
  for (const [textContent, key] of isGame ? GAME_KEYS : TOUCH_KEYS) {
    const button = element("button", { textContent });
    // The terminal keeps the focus, and the keyboard stays as it is.
    button.addEventListener("mousedown", (event) => event.preventDefault());
    button.addEventListener("click", () => {
      if (key) return terminal.input(key);
      terminal.textarea.inputMode = terminal.textarea.inputMode === "none" ? "text" : "none";
      terminal.blur();
      terminal.focus();
    });
    $("keys").append(button);
  }
}

// Where the browser refuses the clipboard, the reader gets the text to copy by hand.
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

function tell(...parts) {
  $("notice").replaceChildren(...parts);
  $("notice").hidden = false;
  dispatchEvent(new Event("resize"));
}

function onExit(status) {
  const again = element("a", { href: "", textContent: "Begin again" });
  again.addEventListener("click", (event) => {
    event.preventDefault();
    location.reload();
  });
  tell(status === 0 ? "laggard has ended. " : `laggard has ended with an error (status ${status}). `, again);
}

// A preset or a saved session that is dropped on the page opens as a link.
async function onDrop(event) {
  event.preventDefault();
  const [file] = event.dataTransfer.files;
  if (!file) return;
  const letters = Array.from(new Uint8Array(await file.arrayBuffer()), (byte) => String.fromCharCode(byte));
  location.hash = `preset=${btoa(letters.join("")).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "")}`;
}

async function main() {
  addEventListener("hashchange", () => location.reload());
  addEventListener("dragover", (event) => event.preventDefault());
  addEventListener("drop", onDrop);
  // `laggard handout --playable` writes its link into the page.
  const link = location.hash || document.querySelector("meta[name=laggard-run]").content || "#";
  const isLinear = link.split("&")[0].includes("--linear");
  $("as-lines").hidden = isLinear;
  $("as-lines").hash = isGame ? link.replace("play", "play%20--linear") : `--linear%20${link.slice(1).replace(/^lesson%20(?=[a-z])/, "lesson-").replace(/^lesson$/, "lesson-replicas").replace(/^(?=\w+=)/, "&")}`;
  const wasm = await loadProgram();
  $("notice").hidden = true;
  let send = () => {};
  const { cols, rows, show } = (isLinear ? openLines : openTerminal)((bytes) => send(bytes));
  const variables = { COLUMNS: cols, LINES: rows, TERM: "xterm-256color", COLORTERM: "truecolor", LANG: "C.UTF-8" };
  variables.LAGGARD_PROGRESS = withStorage((storage) => storage.getItem(PROGRESS.item)) ?? "";
  const env = Object.entries({ ...variables, LAGGARD_PAGE: location.href.split("#")[0] }).map((pair) => pair.join("="));
  send = await startProgram(wasm, { args: [link], env, onOutput: show, onFile: download, onExit });
}

main().catch((error) => tell(`laggard could not start: ${error.message}. It needs a browser from 2023 or later.`));

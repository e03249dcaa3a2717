// Usage: `node build.js PROGRAM.wasm FOLDER`. `cargo xtask package web` calls it.
//
// Writes two pages. index.html loads the program from a file beside it, and suits any static host.
// laggard.html contains the program, so it opens with a double click.

import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { buildSync } from "esbuild";

const [wasmFile, folder] = process.argv.slice(2);
const here = (...path) => join(fileURLToPath(new URL(".", import.meta.url)), ...path);
const read = (...path) => readFileSync(here(...path), "utf8");
const digest = (data, encoding) => createHash("sha256").update(data).digest(encoding);
const bundle = (file) => buildSync({ entryPoints: [here(file)], bundle: true, minify: true, write: false }).outputFiles[0].text;

const wasm = readFileSync(wasmFile);
// The hash in the name keeps a browser's cache from pairing the page with an older program.
const wasmName = `laggard-${digest(wasm, "hex").slice(0, 12)}.wasm`;
const script = bundle("page.js");
const licences = Object.keys(JSON.parse(read("package.json")).dependencies).map((name) => {
  const file = readdirSync(here("node_modules", name)).find((file) => /^LICENSE(-MIT)?$/.test(file));
  return `${name}\n${read("node_modules", name, file)}`;
});

// Fills in index.html. Its security policy lets the page load its own program and nothing else, so
// nothing that the user types can leave the machine.
function page(program, connect) {
  const parts = {
    policy: `default-src 'none'; script-src 'sha256-${digest(script, "base64")}' 'wasm-unsafe-eval'; style-src 'unsafe-inline'; img-src data:; form-action 'none'; connect-src ${connect}`,
    "terminal-style": bundle("node_modules/@xterm/xterm/css/xterm.css"),
    program,
    script,
    licences: [`laggard\n${read("../../LICENSE-MIT")}`, ...licences].join("\n"),
  };
  return read("index.html").replace(/\{\{([a-z-]+)\}\}/g, (_, name) => parts[name]);
}

rmSync(folder, { recursive: true, force: true });
mkdirSync(folder, { recursive: true });
writeFileSync(join(folder, wasmName), wasm);
writeFileSync(join(folder, "index.html"), page(`<script type="text/plain" id="program" data-src="${wasmName}"></script>`, "'self'"));
const packed = gzipSync(wasm, { level: 9 }).toString("base64");
writeFileSync(join(folder, "laggard.html"), page(`<script type="text/plain" id="program">${packed}</script>`, "'none'"));
console.log(`${join(folder, "laggard.html")} opens by a double click; any static host serves ${folder}`);

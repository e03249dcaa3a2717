// Runs laggard under WASI. The program gets a terminal, a folder and a clock. It cannot block, so
// the page calls it for a short turn whenever it may have work.

import { Fd, File, PreopenDirectory, WASI, WASIProcExit, wasi } from "@bjorn3/browser_wasi_shim";

// The program's clock stops while the page is hidden or the laptop sleeps. It advances by at most
// this much between two turns.
const MAX_GAP_MS = 250;
// After input or output, the program gets a turn with each animation frame for this long. Then it
// gets one every IDLE_INTERVAL_MS.
const BUSY_MS = 500;
const IDLE_INTERVAL_MS = 200;
// A turn that takes longer than this probably has work left.
const LONG_TURN_MS = 5;
const PANIC_STATUS = 101;

// Standard input, output or error. Reading never waits.
class Stream extends Fd {
  typed = [];

  constructor(filetype, onOutput) {
    super();
    this.filetype = filetype;
    this.onOutput = onOutput;
  }

  fd_fdstat_get() {
    return { ret: 0, fdstat: new wasi.Fdstat(this.filetype, 0) };
  }

  fd_read(maxLength) {
    const next = this.typed.shift();
    if (!next) return { ret: wasi.ERRNO_AGAIN, data: new Uint8Array() };
    if (next.length > maxLength) this.typed.unshift(next.subarray(maxLength));
    return { ret: 0, data: next.subarray(0, maxLength) };
  }

  fd_write(data) {
    this.onOutput(data.slice());
    return { ret: 0, nwritten: data.length };
  }
}

// `wasm` are the module's bytes. `onFile` gets each file that the program has written, once it is closed.
// `storedNames` are the files that the page has stored, and `storedFile` returns the bytes of one, if there are any.
// Returns the function that sends bytes to standard input.
export async function startProgram(wasm, { args, env, onOutput, onFile, storedNames, storedFile, onExit }) {
  // The program's clock showed `passed` milliseconds at the browser's time `turnAt`.
  let passed = 0;
  let turnAt = performance.now();
  // The browser's time of the last input or output.
  let busyAt = performance.now();
  let cancelTurn = () => {};
  const show = (bytes) => {
    busyAt = performance.now();
    onOutput(bytes);
  };

  const terminal = new Stream(wasi.FILETYPE_CHARACTER_DEVICE, show);
  // If standard error were a terminal, `run` and `check` would start a thread to report their progress.
  const errors = new Stream(wasi.FILETYPE_REGULAR_FILE, show);
  const folder = new PreopenDirectory(".", new Map(Array.from(storedNames, (name) => [name, new File([])])));
  const host = new WASI(["laggard", ...args], env, [terminal, terminal, errors, folder], { debug: false });
  const imports = {
    ...host.wasiImport,
    clock_time_get(clock, precision, address) {
      if (clock !== wasi.CLOCKID_MONOTONIC) return host.wasiImport.clock_time_get(clock, precision, address);
      const nanoseconds = BigInt(Math.round((passed + performance.now() - turnAt) * 1e6));
      new DataView(instance.exports.memory.buffer).setBigUint64(address, nanoseconds, true);
      return 0;
    },
    // The program asks whether a file exists before it reads it. Another tab may have changed it.
    path_filestat_get(fd, flags, address, length, result) {
      const name = new TextDecoder().decode(new Uint8Array(instance.exports.memory.buffer, address, length)).replace(/^\.\//, "");
      const bytes = storedFile(name);
      if (bytes) folder.dir.contents.set(name, new File(bytes));
      return host.wasiImport.path_filestat_get(fd, flags, address, length, result);
    },
    fd_close(fd) {
      const file = host.fds[fd]?.file;
      for (const [name, entry] of folder.dir.contents) if (entry === file) onFile(name, file.data);
      return host.wasiImport.fd_close(fd);
    },
  };
  const { instance } = await WebAssembly.instantiate(wasm, { wasi_snapshot_preview1: imports });
  host.initialize(instance);

  const call = (exported) => {
    try {
      return exported();
    } catch (error) {
      if (error instanceof WASIProcExit) return error.code;
      console.error(error);
      return PANIC_STATUS;
    }
  };

  let hasEnded = false;
  const end = (status) => {
    hasEnded = true;
    onExit(status);
  };
  const turn = () => {
    cancelTurn();
    const now = performance.now();
    passed += Math.min(now - turnAt, MAX_GAP_MS);
    turnAt = now;
    const status = call(instance.exports.turn);

    // The time of the turn itself counts in full, or the clock would go back after a long turn.
    const done = performance.now();
    passed += done - turnAt;
    turnAt = done;
    if (status >= 0) return end(status);

    if (done - busyAt < BUSY_MS || done - now > LONG_TURN_MS) {
      const request = requestAnimationFrame(turn);
      cancelTurn = () => cancelAnimationFrame(request);
    } else {
      const timer = setTimeout(turn, IDLE_INTERVAL_MS);
      cancelTurn = () => clearTimeout(timer);
    }
  };

  turnAt = performance.now();
  const status = call(instance.exports.start);
  passed = performance.now() - turnAt;
  turnAt = performance.now();
  if (status === 0) turn();
  else end(status);

  return (bytes) => {
    if (hasEnded) return;
    terminal.typed.push(bytes);
    busyAt = performance.now();
    turn();
  };
}

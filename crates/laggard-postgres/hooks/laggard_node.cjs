// The Node hook of `laggard-postgres`, which loads it through NODE_OPTIONS=--require.
//
// It appends the call site to each statement of node-postgres, as a comment in sqlcommenter's
// format. It must never break the application, so any error leaves the statement as it was.
// Under Jest, it also names each test, and lets the replica catch up before the test's body.
"use strict";

const fs = require("node:fs");
const Module = require("node:module");
const net = require("node:net");
const path = require("node:path");
const { fileURLToPath, pathToFileURL } = require("node:url");
const { promiseHooks } = require("node:v8");

const ROOT = attempt(() => fs.realpathSync(process.env.LAGGARD_ROOT || "."));
const CONTROL = attempt(() => new URL(process.env.LAGGARD_URL));
// Only a parallel worker has a parent to talk to.
const WORKER = process.send && process.env.JEST_WORKER_ID ? `jest${process.env.JEST_WORKER_ID}` : "";
const STACK_LIMIT = 80;
const FRAMES_IN_COMMENT = 3;
const ORIGIN_CHAIN_LIMIT = 32;

// The packages whose frames say nothing about the purpose of a statement.
const PLUMBING_PACKAGES = [
  "pg|pg-[^/]+|tarn",
  "typeorm|drizzle-orm|knex|objection|kysely|sequelize|@sequelize|@mikro-orm|@prisma",
  "fishery|factory-girl",
  "jest|jest-[^/]+|@jest|vitest|@vitest|vite|vite-node|tinypool|tinyspy|mocha|ava",
  "tslib|tsx|ts-node|@babel|@swc|bluebird|retry-as-promised|@opentelemetry",
];
const PLUMBING = new RegExp(`^node_modules/(${PLUMBING_PACKAGES.join("|")})/`);
const TEST_FOLDER = /(^|\/)(tests?|__tests__|specs?|e2e)\//;
const TEST_FILE = /(^|[/._-])(tests?|spec|e2e)\.[cm]?[jt]sx?$/;
const OUR_COMMENT = /\n\/\*(callers|db_role|file)='[^\n]*\*\/$/;

// These libraries start a query in `then`, when its caller has already left the stack.
const LAZY_LIBRARIES = ["drizzle-orm", "knex"];

/** Returns the result of `action`, or undefined if it throws. */
function attempt(action) {
  try {
    return action();
  } catch {
    return undefined;
  }
}

function cached(cache, key, compute) {
  if (!cache.has(key)) {
    cache.set(key, compute());
  }
  return cache.get(key);
}

// Source maps. A position has an absolute `file`, and a `line` and `column` that count from 1.

const sourceMaps = new Map();

function toPath(pathOrUrl) {
  return pathOrUrl.startsWith("file:") ? fileURLToPath(pathOrUrl) : pathOrUrl;
}

/** Reads a file's map here, because enabling Node's source maps would change stack traces. */
function readSourceMap(file) {
  const link = fs.readFileSync(file, "utf8").match(/\/\/# sourceMappingURL=(\S+)\s*$/)?.[1];
  if (!link) {
    return undefined;
  }
  const isInline = link.startsWith("data:");
  const mapFile = isInline ? file : fileURLToPath(new URL(link, pathToFileURL(file)));
  const json = isInline ? Buffer.from(link.split(",")[1], "base64") : fs.readFileSync(mapFile);
  const payload = JSON.parse(json);
  const folder = path.resolve(path.dirname(mapFile), payload.sourceRoot ?? "");
  payload.sources = payload.sources.map((source) => path.resolve(folder, toPath(source)));
  return new Module.SourceMap(payload);
}

/** Returns the original position, if the map has one in a file that the user can open. */
function mapPosition(sourceMap, { line, column }) {
  const entry = sourceMap?.findEntry(line - 1, column - 1);
  const file = entry?.originalSource && toPath(entry.originalSource);
  if (!file || !fs.existsSync(file)) {
    return undefined;
  }
  return { file, line: entry.originalLine + 1, column: entry.originalColumn + 1 };
}

/** Asks the formatter of stack traces, through which Jest and Vitest apply their own maps. */
function formattedPosition(site) {
  const text = Error.prepareStackTrace(new Error(), [site]);
  const [, name, line, column] = text.match(/at (?:async )?(?:.*? \()?(.+):(\d+):(\d+)\)?$/);
  const file = toPath(name);
  return fs.existsSync(file) ? { file, line: Number(line), column: Number(column) } : undefined;
}

function sourcePosition(site) {
  const running = {
    file: toPath(site.getFileName()),
    line: site.getLineNumber(),
    column: site.getColumnNumber(),
  };
  // Code may have been compiled twice: by a build, and again in memory when it was loaded.
  const onDisk =
    attempt(() => mapPosition(Module.findSourceMap(site.getFileName()), running)) ??
    attempt(() => formattedPosition(site)) ??
    running;
  const sourceMap = cached(sourceMaps, onDisk.file, () =>
    attempt(() => readSourceMap(onDisk.file)),
  );
  return mapPosition(sourceMap, onDisk) ?? onDisk;
}

// Frames.

const framesByPosition = new Map();

function relativePath(file) {
  const relative = path.relative(ROOT, file).replaceAll(path.sep, "/");
  return relative.replace(/^.*\/node_modules\//, "node_modules/");
}

function sanitize(text) {
  return text.replace(/[%'*\\|:\p{Cc}]/gu, "_");
}

function isPlumbing(file) {
  return !path.isAbsolute(file) || file === __filename || PLUMBING.test(relativePath(file));
}

/** Returns the frame for one of V8's call sites, or undefined for plumbing. */
function describe(site) {
  if (isPlumbing(toPath(site.getFileName() ?? ""))) {
    return undefined;
  }
  const position = sourcePosition(site);
  if (isPlumbing(position.file)) {
    return undefined;
  }
  const file = relativePath(position.file);
  return {
    file: sanitize(file),
    line: position.line,
    name: sanitize(site.getFunctionName() || "<anonymous>"),
    isLibrary: file.startsWith("node_modules/"),
    isTest: TEST_FOLDER.test(file) || TEST_FILE.test(file),
  };
}

/** Records the stack. V8 leaves most of the work until `callSites` asks for it. */
function captureStack() {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = STACK_LIMIT;
  try {
    return new Error();
  } finally {
    Error.stackTraceLimit = limit;
  }
}

function callSites(captured) {
  const formatter = Error.prepareStackTrace;
  Error.prepareStackTrace = (_, sites) => sites;
  try {
    return captured.stack;
  } finally {
    Error.prepareStackTrace = formatter;
  }
}

/** Returns the frames outside plumbing, with the innermost first. */
function applicationFrames(captured) {
  const frames = [];
  for (const site of callSites(captured)) {
    // The pool serves a waiting caller on the stack of whoever released the connection.
    if (site.getFunctionName() === "_pulseQueue") {
      break;
    }
    const key = `${site.getFileName()}:${site.getLineNumber()}:${site.getColumnNumber()}`;
    const frame = cached(framesByPosition, key, () => describe(site));
    if (frame) {
      frames.push(frame);
    }
  }
  return frames;
}

// Promises.

/** The stack at which a promise or query was made, and the origin of the job that made it. */
class Origin {
  constructor(parent) {
    // Working out the frames cuts the chain, which would otherwise grow without end.
    if (parent?.chainLength >= ORIGIN_CHAIN_LIMIT) {
      parent.frames();
    }
    this.parent = parent;
    this.chainLength = parent ? parent.chainLength + 1 : 0;
    this.captured = captureStack();
    this.knownFrames = undefined;
  }

  /** Returns the frames of the nearest stack in the chain that is not all plumbing. */
  frames() {
    if (!this.knownFrames) {
      const own = applicationFrames(this.captured);
      this.knownFrames = own.length === 0 && this.parent ? this.parent.frames() : own;
      this.captured = undefined;
      this.parent = undefined;
      this.chainLength = 0;
    }
    return this.knownFrames;
  }
}

let isFollowingPromises = false;
let runningOrigin;

function followPromises() {
  const origins = new WeakMap();
  promiseHooks.createHook({
    init(promise) {
      attempt(() => origins.set(promise, new Origin(runningOrigin)));
    },
    before(promise) {
      runningOrigin = origins.get(promise);
    },
    after() {
      runningOrigin = undefined;
    },
  });
  isFollowingPromises = true;
}

/** Returns whether the driver or the working directory could import the package. */
function isInstalled(name, driverFile) {
  return [driverFile, path.resolve("index.js")]
    .flatMap((file) => Module.createRequire(file).resolve.paths(name))
    .some((folder) => fs.existsSync(path.join(folder, name)));
}

// The comment.

function callersOf(frames) {
  const firstTest = frames.findIndex((frame) => frame.isTest);
  // The helpers in one file of a library would crowd out the caller that tells two uses apart.
  const candidates = (firstTest > 0 ? frames.slice(0, firstTest) : frames).filter(
    (frame, index) => !frame.isLibrary || frame.file !== frames[index - 1]?.file,
  );
  const shown = candidates.slice(0, FRAMES_IN_COMMENT);
  const inProject = candidates.find((frame) => !frame.isLibrary && !frame.isTest);
  if (inProject && shown.every((frame) => frame.isLibrary)) {
    shown.push(inProject);
  }
  return shown.slice(1);
}

function comment(frames) {
  const [innermost] = frames;
  const callers = callersOf(frames).map(({ file, line, name }) => `${file}:${line}:${name}`);
  const test = frames.find((frame) => frame.isTest);
  const values = {
    callers: callers.join("|"),
    file: innermost.file,
    function: innermost.name,
    line: innermost.line,
    test_line: innermost.isTest ? "direct" : test && `${test.file}:${test.line}`,
  };
  const pairs = Object.entries(values)
    .filter(([, value]) => value)
    .map(([key, value]) => `${key}='${value}'`);
  return `/*${pairs.join(",")}*/`;
}

function tagText(sql) {
  if (sql === "" || OUR_COMMENT.test(sql)) {
    return sql;
  }
  const frames = new Origin(runningOrigin).frames();
  return frames.length > 0 ? `${sql}\n${comment(frames)}` : sql;
}

/** Also accepts objects from Jest's sandbox, which has an `Object.prototype` of its own. */
function isPlainObject(value) {
  const prototype = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

function tagQuery(query) {
  if (typeof query === "string") {
    return tagText(query);
  }
  // A named statement must keep its text. A cursor or other instance cannot safely be copied.
  if (query.name || query.submit || !isPlainObject(query) || typeof query.text !== "string") {
    return query;
  }
  return { ...query, text: tagText(query.text) };
}

// Jest's tests.

/** Sends a request to laggard through a plain socket, because tests often intercept HTTP. */
function post(request) {
  return new Promise((resolve) => {
    const socket = net.connect(Number(CONTROL.port), CONTROL.hostname);
    socket.on("error", resolve).on("close", resolve).resume();
    socket.write(`POST ${CONTROL.pathname}${request} HTTP/1.0\r\nContent-Length: 0\r\n\r\n`);
  });
}

/** Returns the names of a test's `describe` blocks and its own. The root block has no parent. */
function namesOf(test) {
  return test.parent ? [...namesOf(test.parent), test.name] : [];
}

async function onTestEvent({ name, test }) {
  if (name === "test_start" || name === "test_fn_start") {
    await post("/catch-up");
  }
  if (name === "test_start") {
    const mark = attempt(() => encodeURIComponent(namesOf(test).join(" "))) || "test";
    await post(`/mark/${mark}?worker=${WORKER}`);
  }
}

const watchedEnvironments = new WeakSet();

function watchTests(environment) {
  if (!CONTROL || watchedEnvironments.has(environment)) {
    return;
  }
  watchedEnvironments.add(environment);
  const original = environment.handleTestEvent;
  environment.handleTestEvent = function (event, state) {
    const result = original?.call(this, event, state);
    return event.test ? Promise.resolve(result).then(() => onTestEvent(event)) : result;
  };
}

// The standbys tell the connections of parallel workers apart by this name.
if (CONTROL && WORKER) {
  process.env.PGAPPNAME = WORKER;
}

// Loading. A project can have several copies of the driver, so each is patched as it is loaded.

const patchedPrototypes = new WeakSet();

function patchOnce(prototype, method, wrap) {
  if (typeof prototype[method] === "function" && !patchedPrototypes.has(prototype)) {
    patchedPrototypes.add(prototype);
    prototype[method] = wrap(prototype[method]);
  }
}

function withTags(original) {
  return function query(config, ...rest) {
    return original.call(this, attempt(() => tagQuery(config)) ?? config, ...rest);
  };
}

function watchJestLoader(original) {
  return function requireModule(importer, name) {
    attempt(() => watchTests(this._environment));
    const exported = original.apply(this, arguments);
    attempt(() => onLoad(name, importer, exported));
    return exported;
  };
}

function onLoad(name, importer, exported) {
  if (name === "jest-runtime") {
    patchOnce(exported.default.prototype, "requireModule", watchJestLoader);
  }
  const isClientOrPool = name === "./client" || name === "pg-pool";
  if (isClientOrPool && importer.endsWith(path.normalize("/pg/lib/index.js"))) {
    patchOnce(exported.prototype, "query", withTags);
    if (!isFollowingPromises && LAZY_LIBRARIES.some((library) => isInstalled(library, importer))) {
      followPromises();
    }
  }
}

// The driver is CommonJS inside, so its parts pass through here even if an ES module imports it.
const load = Module._load;
Module._load = function (name, parent) {
  const exported = load.apply(this, arguments);
  attempt(() => onLoad(name, parent?.filename, exported));
  return exported;
};

#!/bin/sh
# Vitest 4.1.12: `TestRunner.setTestFn` does not replace a test's function, and reports no error.
#
# One would expect: it does what `setFn` from "vitest/suite" does, because importing that module prints a warning that tells you
# to use the static methods of `TestRunner` instead.
# What happens: `setTestFn` is the same function as `getTestFn`. A setup file that wraps each test, for example to let a
# database replica catch up first, stops working when it follows the warning, and all tests still pass.
#
# Seen with Node.js 20:
#   setFn                 the replacement ran
#   TestRunner.setTestFn  the original ran
#
# Needs Node.js 20 or later, npm and the network. Run by hand; fails if any of this changes.
set -eu
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund --prefix . vitest@4.1.12
cat >replace.test.mjs <<'END'
import { appendFileSync } from "node:fs";
import { TestRunner, beforeEach, describe, test } from "vitest";
import { setFn } from "vitest/suite";

for (const [name, replace] of [["setFn", setFn], ["TestRunner.setTestFn", TestRunner.setTestFn]]) {
  const note = (which) => appendFileSync("seen", `${name.padEnd(21)} the ${which} ran\n`);
  describe(name, () => {
    beforeEach(({ task }) => {
      replace(task, () => note("replacement"));
    });
    test("runs one of the two", () => note("original"));
  });
}
END
node_modules/.bin/vitest run >log 2>&1 || { cat log; exit 1; }
cat seen
diff - seen <<'END'
setFn                 the replacement ran
TestRunner.setTestFn  the original ran
END

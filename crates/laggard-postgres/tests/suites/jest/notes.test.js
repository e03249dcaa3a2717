const { addNote, bodyOf, close } = require("./notes");

// A suite that controls the replica itself must get the same report.
if (process.env.SENDS_OWN_REQUESTS) {
  beforeEach(() => fetch(`${process.env.LAGGARD_URL}/catch-up`, { method: "POST" }));
}
afterAll(close);

describe("a note", () => {
  let id;
  beforeEach(async () => {
    id = await addNote("milk");
  });

  test("is a fixture", async () => {
    expect(await bodyOf(id)).toBe("milk");
  });

  test("races", async () => {
    expect(await bodyOf(await addNote("tea"))).toBe("tea");
  });
});

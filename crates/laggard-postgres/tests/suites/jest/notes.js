const { Pool } = require("pg");

const writer = new Pool({ connectionString: process.env.DATABASE_URL });
const reader = new Pool({ connectionString: process.env.DATABASE_REPLICA_URL });

async function addNote(body) {
  const { rows } = await writer.query("insert into note (body) values ($1) returning id", [body]);
  return rows[0].id;
}

async function bodyOf(id) {
  const { rows } = await reader.query("select body from note where id = $1", [id]);
  return rows[0].body;
}

module.exports = { addNote, bodyOf, close: () => Promise.all([writer.end(), reader.end()]) };

// One race through node-postgres. The report must name `placeOrder` and `findOrder`.
const { Pool } = require("pg");

const primary = new Pool({ connectionString: process.env.DATABASE_URL });
const replica = new Pool({ connectionString: process.env.DATABASE_REPLICA_URL });

async function placeOrder(id) {
  await primary.query("insert into orders values ($1)", [id]);
}

async function findOrder(id) {
  const { rows } = await replica.query("select id from orders where id = $1", [id]);
  return rows[0];
}

async function main() {
  await primary.query("create table orders (id int primary key)");
  await fetch(`${process.env.LAGGARD_URL}/catch-up`, { method: "POST" });

  await placeOrder(1);
  const order = await findOrder(1);
  console.log(order ? "order found" : "order missing");

  await primary.end();
  await replica.end();
}

main();

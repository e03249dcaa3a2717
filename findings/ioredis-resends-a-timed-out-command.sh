#!/bin/sh
# ioredis 6.2.0: a command that has been rejected with "Command timed out" is sent again when the client reconnects.
#
# One would expect: a command that timed out ran once or not at all, and the client is done with it.
# What happens: `commandTimeout` rejects the promise, but the command stays among those without an answer. When the connection
# closes, however much later, ioredis sends it again, and nobody learns of that. So one INCR counts twice, and a SET overwrites
# what another client has written since the rejection. A proxy loses the first answer, and later closes the connection.
#
# Seen with Redis 7.0.15 (the stored value at each moment):
#   INCR: Command timed out      1
#   the client has reconnected   2
#   SET: Command timed out       old
#   another client writes        new
#   the client has reconnected   old
#
# Needs node 20 or later, npm, redis-server and the network. Run by hand; fails if any of this changes.
set -eu
folder=$(mktemp -d)
server=
trap '[ -z "$server" ] || kill "$server"; rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund ioredis@6.2.0
redis-server --port 0 --unixsocket redis.sock --save '' >/dev/null &
server=$!
until [ -S redis.sock ]; do kill -0 "$server"; sleep 0.1; done
cat >run.mjs <<'END'
import {once} from 'node:events';
import net from 'node:net';
import Redis from 'ioredis';

let connection;
const proxy = net.createServer((socket) => {
  const own = (connection = {socket, losesAnswers: false});
  const server = net.connect('redis.sock');
  socket.pipe(server);
  socket.on('close', () => server.destroy());
  server.on('data', (data) => own.losesAnswers || socket.write(data));
});
await once(proxy.listen(0, '127.0.0.1'), 'listening');

const other = new Redis({path: 'redis.sock'});
const client = new Redis(proxy.address().port, '127.0.0.1', {commandTimeout: 1000});
await once(client, 'ready');
const show = async (when, key) => console.log(`${when.padEnd(28)} ${await other.get(key)}`);

async function reconnect(key) {
  connection.socket.destroy();
  await once(client, 'ready');
  await client.ping();
  await show('the client has reconnected', key);
}

connection.losesAnswers = true;
await show(`INCR: ${await client.incr('count').catch((error) => error.message)}`, 'count');
await reconnect('count');

connection.losesAnswers = true;
await show(`SET: ${await client.set('note', 'old').catch((error) => error.message)}`, 'note');
await other.set('note', 'new');
await show('another client writes', 'note');
await reconnect('note');

client.disconnect();
other.disconnect();
proxy.close();
END
node run.mjs | tee seen
cat >expected <<'END'
INCR: Command timed out      1
the client has reconnected   2
SET: Command timed out       old
another client writes        new
the client has reconnected   old
END
diff expected seen

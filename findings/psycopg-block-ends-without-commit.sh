#!/bin/sh
# psycopg 3.3.11: a `with` block whose connection has broken ends without an error, although it has committed nothing.
#
# One would expect: a block that ends without an exception has committed, and if it cannot, it raises one as `commit()` does.
# What happens: on a broken connection, the end of `with connection` and of `with connection.transaction()` skips the commit in
# silence. This hits code that inserts a row, and then tries an optional statement in a savepoint and catches `psycopg.Error`.
# If the server refuses that statement, the row is committed. If a proxy loses its answer and closes the connection, the row
# is gone, and the block ends in the same way.
#
# Seen with PostgreSQL 15 (how the commit ends, then the number of rows):
#   refused      with connection     no error | 1
#   refused      with transaction()  no error | 1
#   refused      commit()            no error | 1
#   answer lost  with connection     no error | 0
#   answer lost  with transaction()  no error | 0
#   answer lost  commit()            OperationalError | 0
#
# Needs Python 3.11 or later, pip, PostgreSQL's server and the network. Run by hand; fails if any of this changes.
set -eu
for programs in /usr/lib/postgresql/*/bin; do PATH=$programs:$PATH; done
folder=$(mktemp -d)
# PostgreSQL refuses to run as root.
owner=
if [ "$(id -u)" = 0 ]; then
  owner='runuser -u nobody --'
  chown nobody "$folder"
fi
trap '$owner pg_ctl stop --silent -D "$folder/data" -m immediate || true; rm -rf "$folder"' EXIT
cd "$folder"
python3 -m pip install --quiet --target packages 'psycopg[binary]==3.3.11'
$owner initdb --no-sync --auth=trust --username=postgres data >/dev/null
$owner pg_ctl start --silent -D data -l log -o "-h '' -p 5432 -k '$folder'"
cat >run.py <<'END'
import os, select, socket, threading
import psycopg

listener = socket.create_server(('127.0.0.1', 0))
host, port = listener.getsockname()

def forward(client):
    with client, socket.socket(socket.AF_UNIX) as server:
        server.connect('.s.PGSQL.5432')
        while True:
            source = select.select([client, server], [], [])[0][0]
            data = source.recv(65536)
            if not data or (source is server and b'lose this answer' in data):
                return
            (server if source is client else client).sendall(data)

def accept():
    while True:
        threading.Thread(target=forward, args=(listener.accept()[0],), daemon=True).start()

def work(connection, optional):
    connection.execute('INSERT INTO orders VALUES (1)')
    try:
        with connection.transaction():
            connection.execute(optional)
    except psycopg.Error:
        pass

def with_connection(connection, optional):
    with connection:
        work(connection, optional)

def with_transaction(connection, optional):
    with connection.transaction():
        work(connection, optional)

def with_commit(connection, optional):
    work(connection, optional)
    connection.commit()

threading.Thread(target=accept, daemon=True).start()
direct = psycopg.connect(host=os.getcwd(), port=5432, user='postgres', autocommit=True)
direct.execute('CREATE TABLE orders (id integer PRIMARY KEY)')
statements = {'refused': 'INSERT INTO orders VALUES (1)', 'answer lost': "SELECT 'lose this answer'"}
forms = {'with connection': with_connection, 'with transaction()': with_transaction, 'commit()': with_commit}
for fate, optional in statements.items():
    for name, form in forms.items():
        direct.execute('TRUNCATE orders')
        connection = psycopg.connect(host=host, port=port, user='postgres', sslmode='disable')
        try:
            form(connection, optional)
            result = 'no error'
        except psycopg.Error as error:
            result = type(error).__name__
        connection.close()
        rows, = direct.execute('SELECT count(*) FROM orders').fetchone()
        print(f'{fate:12} {name:19} {result} | {rows}')
END
PYTHONPATH=packages python3 run.py | tee seen
cat >expected <<'END'
refused      with connection     no error | 1
refused      with transaction()  no error | 1
refused      commit()            no error | 1
answer lost  with connection     no error | 0
answer lost  with transaction()  no error | 0
answer lost  commit()            OperationalError | 0
END
diff expected seen

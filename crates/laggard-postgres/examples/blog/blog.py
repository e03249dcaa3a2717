"""A tiny blog that writes to the primary and reads from a replica. Its tests show one race."""

import os

import psycopg


def primary():
    return psycopg.connect(os.environ["DATABASE_URL"])


def replica():
    return psycopg.connect(os.environ["DATABASE_REPLICA_URL"])


def publish(title):
    """Saves a post, and returns the address of its page."""
    with primary() as db:
        row = db.execute("insert into post (title) values (%s) returning id", [title]).fetchone()
    return f"/posts/{row[0]}"


def post_page(address):
    post_id = int(address.removeprefix("/posts/"))
    with replica() as db:
        row = db.execute("select title from post where id = %s", [post_id]).fetchone()
    if row is None:
        return "404 Not Found"
    return f"<h1>{row[0]}</h1>"


def front_page():
    with replica() as db:
        rows = db.execute("select title from post order by id desc limit 10").fetchall()
    return "".join(f"<li>{title}</li>" for (title,) in rows)

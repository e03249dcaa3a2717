"""The application of test_sqlalchemy.py. It writes at the primary and reads at the replica."""

import os

from sqlalchemy import create_engine, make_url
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column


def engine(variable):
    return create_engine(make_url(os.environ[variable]).set(drivername="postgresql+psycopg"))


primary = engine("DATABASE_URL")
replica = engine("DATABASE_REPLICA_URL")


class Base(DeclarativeBase):
    pass


class Note(Base):
    __tablename__ = "note"
    id: Mapped[int] = mapped_column(primary_key=True)


def add_note(number):
    with Session(primary) as session:
        session.add(Note(id=number))
        session.commit()


def find_note(number):
    with Session(replica) as session:
        return session.get(Note, number)

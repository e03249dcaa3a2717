"""An input for the standbys with one race, in which find_note misses the write of add_note."""

import pytest
from notebook import Base, add_note, find_note, primary


@pytest.fixture(scope="module", autouse=True)
def first_note():
    Base.metadata.create_all(primary)
    add_note(1)


def test_race_new_note():
    add_note(2)
    assert find_note(2)


def test_ok_note_of_the_fixture():
    assert find_note(1)

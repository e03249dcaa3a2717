import pytest

import blog


@pytest.fixture
def old_post():
    blog.publish("Hello")


def test_front_page(old_post):
    assert "<li>Hello</li>" in blog.front_page()


def test_publish():
    address = blog.publish("News")
    assert blog.post_page(address) == "<h1>News</h1>"

"""Only pytest collects this file."""

import pytest

from shop.models import Order


@pytest.mark.django_db(databases="__all__")
def test_race_in_a_function(client):
    Order.objects.create(id=1)
    assert client.post("/checkout/1").content == b"paid"

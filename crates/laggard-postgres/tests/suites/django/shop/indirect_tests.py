"""Races that no line of a view shows. The runners collect this file only if it is named."""

from shop import tests
from shop.models import Order
from shop.views import paid_orders


class Indirect(tests.ShopCase):
    def test_race_lazy_query(self):
        self.client.post("/pay/1")
        self.assertEqual(len(paid_orders()), 1)

    def test_race_across_a_fixture(self):
        self.client.post("/pay/1")
        Order.objects.create(id=3)
        self.assertContains(self.client.get("/show/1"), "paid")

    def test_race_in_a_template(self):
        self.client.post("/pay/1")
        self.assertContains(self.client.get("/list"), "paid")

    def test_race_in_a_generic_view(self):
        self.client.post("/pay/1")
        self.client.get("/page/1")

    def test_ok_fixture_between_requests(self):
        self.client.post("/pay/1")
        Order.objects.create(id=3)
        self.assertContains(self.client.get("/show/3"), "new")
        self.assertEqual(Order.objects.filter(state="paid").count(), 1)

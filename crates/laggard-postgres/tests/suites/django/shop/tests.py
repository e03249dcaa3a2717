from django.db import router
from django.test import TestCase

from shop.models import Order
from shop.views import state_of


class ShopCase(TestCase):
    databases = "__all__"

    def setUp(self):
        Order.objects.create(id=1)
        Order.objects.create(id=2)


class Races(ShopCase):
    def test_race_within_a_request(self):
        self.assertContains(self.client.post("/checkout/1"), "paid")

    def test_race_post_then_get(self):
        self.client.post("/pay/1")
        self.assertContains(self.client.get("/show/1"), "paid")

    def test_race_inside_atomic(self):
        self.assertContains(self.client.post("/checkout_atomically/1"), "paid")

    def test_race_iterator(self):
        self.assertContains(self.client.post("/export/1"), "paid")


class Correct(ShopCase):
    def test_ok_fixture_in_set_up(self):
        self.assertEqual(state_of(1), "new")

    def test_ok_fixtures_in_the_body(self):
        Order.objects.create(id=3)
        self.assertEqual(state_of(3), "new")
        self.assertContains(self.client.get("/show/3"), "new")
        Order(id=4).save()
        self.assertContains(self.client.get("/show/4"), "new")

    def test_ok_other_row(self):
        self.assertContains(self.client.post("/show_next/1"), "new")

    def test_ok_read_by_the_test(self):
        self.client.post("/pay/1")
        self.assertEqual(Order.objects.get(id=1).state, "paid")

    def test_ok_number_of_queries(self):
        with self.assertNumQueries(1):
            self.client.post("/pay/1")
        with self.assertNumQueries(1, using=router.db_for_read(Order)) as queries:
            self.client.get("/show/2")
        self.assertNotIn("/*", queries[0]["sql"])

from django.db import models


class Order(models.Model):
    state = models.TextField(default="new")


class Router:
    def db_for_read(self, model, **hints):
        return "replica"

    def db_for_write(self, model, **hints):
        return "default"

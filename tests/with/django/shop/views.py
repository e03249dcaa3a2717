from django.db import transaction
from django.http import HttpResponse
from django.urls import path

from shop.models import Order


def mark_paid(number):
    Order.objects.filter(id=number).update(state="paid")


def state_of(number):
    return Order.objects.get(id=number).state


def show(request, number):
    return HttpResponse(state_of(number))


def pay(request, number):
    mark_paid(number)
    return HttpResponse()


def checkout(request, number):
    mark_paid(number)
    return HttpResponse(Order.objects.get(id=number).state)


@transaction.atomic
def checkout_atomically(request, number):
    mark_paid(number)
    return HttpResponse(Order.objects.get(id=number).state)


def export(request, number):
    mark_paid(number)
    return HttpResponse([order.state for order in Order.objects.order_by("id").iterator()])


def show_next(request, number):
    mark_paid(number)
    return HttpResponse(Order.objects.get(id=number + 1).state)


VIEWS = [show, pay, checkout, checkout_atomically, export, show_next]
urlpatterns = [path(f"{view.__name__}/<int:number>", view) for view in VIEWS]

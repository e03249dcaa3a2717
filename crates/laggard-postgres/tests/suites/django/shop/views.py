from django.db import transaction
from django.http import HttpResponse
from django.urls import path
from django.views.generic import DetailView, ListView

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


def paid_orders():
    return Order.objects.filter(state="paid")


class OrderList(ListView):
    model = Order


class OrderPage(DetailView):
    model = Order
    template_name = "shop/order_list.html"


VIEWS = [show, pay, checkout, checkout_atomically, export, show_next]
urlpatterns = [path(f"{view.__name__}/<int:number>", view) for view in VIEWS]
urlpatterns += [path("list", OrderList.as_view()), path("page/<int:pk>", OrderPage.as_view())]

"""The Django recipe, with ATOMIC_REQUESTS and a pool of ten connections."""

from django.conf import settings
from django.core.wsgi import get_wsgi_application
from django.db import models, transaction
from django.http import HttpResponse
from django.urls import path

from hosts.python.updates import views

settings.configure(
    ALLOWED_HOSTS=["127.0.0.1"],
    ROOT_URLCONF=__name__,
    DEBUG_PROPAGATE_EXCEPTIONS=True,
    DATABASES={
        "default": {
            "ENGINE": "django.db.backends.postgresql",
            "NAME": "postgres",
            "ATOMIC_REQUESTS": True,
            "OPTIONS": {"pool": {"min_size": 10}},
        }
    },
)
app = get_wsgi_application()


class Account(models.Model):  # type: ignore[misc]  # Django has no type annotations.
    balance = models.BigIntegerField()
    fence = models.BigIntegerField()

    class Meta:
        app_label = "bank"
        db_table = "accounts"


routes = views(0, transaction=transaction, Account=Account, HttpResponse=HttpResponse)
urlpatterns = [path(f"accounts/<int:account>/{route}", view) for route, view in routes.items()]

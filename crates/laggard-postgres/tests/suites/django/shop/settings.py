import os

SECRET_KEY = "only for tests"
INSTALLED_APPS = ["shop"]
ROOT_URLCONF = "shop.views"
DEFAULT_AUTO_FIELD = "django.db.models.AutoField"
TEMPLATES = [{"BACKEND": "django.template.backends.django.DjangoTemplates", "APP_DIRS": True}]

# The hosts and the password are wrong on purpose, because laggard must replace them.
PRIMARY = {
    "ENGINE": "django.db.backends.postgresql",
    "NAME": "shop",
    "HOST": "primary.invalid",
    "PASSWORD": "wrong",
    "OPTIONS": {"sslmode": "require"},
}
DATABASES = {"default": PRIMARY}

if os.environ.get("SHOP_HAS_REPLICA") != "0":
    DATABASES["replica"] = {**PRIMARY, "HOST": "replica.invalid", "TEST": {"MIRROR": "default"}}
    DATABASE_ROUTERS = ["shop.models.Router"]

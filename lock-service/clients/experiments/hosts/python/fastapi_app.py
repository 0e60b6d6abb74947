"""The FastAPI recipe, with a pool of ten connections."""

from fastapi import FastAPI
from fastapi.concurrency import run_in_threadpool
from psycopg_pool import ConnectionPool

from hosts.python.updates import views

app = FastAPI()
views(1, app=app, pool=ConnectionPool(min_size=10, open=True), run_in_threadpool=run_in_threadpool)

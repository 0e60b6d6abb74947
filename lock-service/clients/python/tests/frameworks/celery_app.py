import guarded
from celery import Celery
from celery.signals import worker_ready

app = Celery(broker="filesystem://")
app.conf.worker_prefetch_multiplier = 0
app.conf.broker_transport_options = {"data_folder_in": ".", "data_folder_out": "."}


@app.task
def work():
    assert not guarded.loaded.is_valid()
    guarded.work()


@worker_ready.connect
def submit(**_):
    for _ in range(12):
        work.delay()

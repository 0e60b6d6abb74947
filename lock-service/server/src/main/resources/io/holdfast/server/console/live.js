// Keeps what a page shows up to date. A page shows only what it has read: a message of the watch, whether an event, the
// start of the stream or a reset, only causes another read. So a gap in the stream cannot make a page wrong.
import { watch } from "./peer.js";

const EVERY_MILLIS = 5_000;
const REFUSED_MILLIS = 20_000;
const APART_MILLIS = 1_000;
const AGAIN_MILLIS = 3_000;

/** Older data is outdated even if no read has failed, as after a hidden tab or while a peer hangs. */
const CURRENT_MILLIS = 10_000;

/** With more events a second than this, reading again and again is cheaper than following. */
const EVENTS_PER_SECOND_MAX = 300;

/**
 * Loads data now and whenever it may have changed, never twice at a time, and draws the page after it. Rests while
 * the page is hidden: a browser has few connections to one peer, and each watch takes one. When the peer refuses the
 * request, it drops the data and asks less often.
 *
 * @param load is given the former data
 * @param watched what to `watch`; null to ask every few seconds only
 * @return the newest `data`, the `problem` of the last try, the time `at` which its read began, whether it is `outdated`,
 *     `refresh` and `stop`
 */
export function follow(app, load, watched = null) {
  const shown = {
    data: null,
    problem: null,
    at: null,
    get outdated() {
      return this.data !== null && (this.problem !== null || Date.now() - this.at >= CURRENT_MILLIS);
    },
    refresh,
    stop,
  };
  let stopped = false;
  let busy = false;
  let again = false;
  let timer = 0;
  let ageing = 0;
  let beganMillis = 0;
  let stream = null;
  let second = 0;
  let eventsOfSecond = 0;

  async function refresh() {
    clearTimeout(timer);
    if (busy || stopped) {
      again = true;
      return;
    }
    busy = true;
    again = false;
    beganMillis = performance.now();
    const began = new Date();
    try {
      shown.data = await load(shown.data);
      shown.problem = null;
      shown.at = began;
      clearTimeout(ageing);
      ageing = setTimeout(app.update, CURRENT_MILLIS + APART_MILLIS - (Date.now() - began));
    } catch (problem) {
      shown.problem = problem;
      shown.data = problem.refused ? null : shown.data;
    }
    busy = false;
    if (stopped) {
      return;
    }
    if (shown.problem?.status === 401) {
      app.signOut(shown.problem);
    } else {
      app.update();
      schedule(again ? APART_MILLIS : shown.problem?.refused ? REFUSED_MILLIS : EVERY_MILLIS);
    }
  }

  function schedule(millis) {
    clearTimeout(timer);
    if (!stopped && !document.hidden) {
      timer = setTimeout(refresh, Math.max(0, beganMillis + millis - performance.now()));
    }
  }

  function changed() {
    const now = Math.floor(performance.now() / 1_000);
    eventsOfSecond = now === second ? eventsOfSecond + 1 : 1;
    second = now;
    if (eventsOfSecond > EVENTS_PER_SECOND_MAX) {
      stream?.abort();
    } else if (busy) {
      again = true;
    } else {
      schedule(APART_MILLIS);
    }
  }

  async function listen() {
    if (watched === null || stream !== null || document.hidden || stopped) {
      return;
    }
    const own = new AbortController();
    stream = own;
    let refused = false;
    try {
      await watch(watched, own.signal, changed);
    } catch (problem) {
      refused = problem.refused;
    }
    if (stream === own) {
      stream = null;
      if (!refused) {
        setTimeout(listen, AGAIN_MILLIS);
      }
    }
  }

  function hush() {
    clearTimeout(timer);
    const last = stream;
    stream = null;
    last?.abort();
  }

  function looked() {
    if (document.hidden) {
      hush();
    } else {
      app.update();
      refresh();
      listen();
    }
  }

  function stop() {
    stopped = true;
    document.removeEventListener("visibilitychange", looked);
    hush();
  }

  document.addEventListener("visibilitychange", looked);
  refresh();
  listen();
  return shown;
}

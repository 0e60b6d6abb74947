"use strict";

/** Reads a colour of the style sheet, so that the drawings follow the page's light or dark scheme. */
function colour(name) {
  return getComputedStyle(document.documentElement).getPropertyValue("--" + name).trim();
}

/** Sizes a canvas to its place on the page in device pixels and returns its drawing context. */
function prepareCanvas(canvas, cssHeight) {
  const ratio = window.devicePixelRatio || 1;
  const width = canvas.clientWidth;
  canvas.style.height = cssHeight + "px";
  canvas.width = Math.max(1, Math.round(width * ratio));
  canvas.height = Math.max(1, Math.round(cssHeight * ratio));
  const context = canvas.getContext("2d");
  context.setTransform(ratio, 0, 0, ratio, 0, 0);
  context.clearRect(0, 0, width, cssHeight);
  context.font = "12px system-ui, sans-serif";
  return context;
}

/** A span of time in the largest unit that leaves a readable number; positions have no unit. */
function formatSpan(nanos, timed) {
  if (!timed) return String(Math.round(nanos));
  const size = Math.abs(nanos);
  if (size >= 1e9) return (nanos / 1e9).toFixed(size >= 1e11 ? 1 : 3) + " s";
  if (size >= 1e6) return (nanos / 1e6).toFixed(3) + " ms";
  if (size >= 1e3) return (nanos / 1e3).toFixed(1) + " µs";
  return Math.round(nanos) + " ns";
}

/** Marks of one axis in one unit, with as many decimals as tell neighbours apart. */
function axisFormat(from, to, step, timed) {
  if (!timed) return (value) => String(Math.round(value));
  const size = Math.max(Math.abs(from), Math.abs(to));
  const [unit, name] = size >= 1e9 ? [1e9, "s"] : size >= 1e6 ? [1e6, "ms"] : [1e3, "µs"];
  const decimals = Math.max(0, -Math.floor(Math.log10(step / unit) + 1e-9));
  return (value) => (value / unit).toFixed(decimals) + " " + name;
}

/** The text, or as much of its beginning as fits. */
function fitting(context, text, width) {
  if (context.measureText(text).width <= width) return text;
  let length = text.length;
  while (length > 0 && context.measureText(text.slice(0, length) + "…").width > width) length--;
  return length > 2 ? text.slice(0, length) + "…" : "";
}

/** Round distances between the marks of an axis: 1, 2 or 5 times a power of ten. */
function tickDistance(span, most) {
  const raw = span / most;
  const power = Math.pow(10, Math.floor(Math.log10(raw)));
  for (const factor of [1, 2, 5]) {
    if (factor * power >= raw) return factor * power;
  }
  return 10 * power;
}

/** Formats points in time in one unit, with enough decimals that no two of these look equal. */
function momentFormat(times, timed) {
  const sorted = [...new Set(times)].sort((a, b) => a - b);
  const last = sorted[sorted.length - 1];
  let step = last >= 1e9 ? 1e6 : 1e3;
  while (step > 1 && sorted.some((time, i) => time - sorted[i - 1] < step)) step /= 1000;
  return axisFormat(0, last, step, timed);
}

/** Pixels between two moments of the compressed axis, and the most that a label may claim. */
const MOMENT_GAP = 8;
const LABEL_MAX = 300;

/** The index of the last of the ascending values that is at most the given one; 0 if there is none. */
function floorIndex(values, value) {
  let low = 0;
  let high = values.length - 1;
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if (values[middle] <= value) low = middle;
    else high = middle - 1;
  }
  return low;
}

/** Pixels between two linearization points, and between a point and the ends of its bar, where they fit. */
const POINT_GAP = 5;

/**
 * For bars in linearization order, a point in each, never left of the one before. They lie as far right
 * as possible, where no label is. A bar without a completion ends at Infinity.
 */
function linearizationPoints(bars) {
  const points = [];
  for (const { start } of bars) points.push(Math.max(start, points.length ? points[points.length - 1] : -Infinity));
  let next = Infinity;
  for (let i = bars.length - 1; i >= 0; i--) {
    const latest = Math.min(bars[i].end, next);
    const gap = Math.min(POINT_GAP, (latest - points[i]) / 2);
    next = points[i] = latest === Infinity ? points[i] + POINT_GAP : Math.max(points[i], latest - gap);
  }
  return points;
}

/** The axis on which a position is a time. */
const TRUE_TIME = { position: (time) => time, start: (o) => o.invoked, end: (o) => o.returned };

/**
 * An axis that keeps the order of all invocations and completions, but not their distances. A position
 * is a pixel at the zoom at which every bar is as wide as its label.
 */
class CompressedAxis {
  constructor(operations, labelWidth) {
    const events = [];
    const unanswered = new Map();
    for (const o of operations) {
      // The next operation of a process is drawn over an unanswered one, so it must clear that label.
      events.push({ time: o.invoked, rank: o.invokedAt, begins: o, clears: unanswered.get(o.process) });
      unanswered.set(o.process, o.returned === null ? o : undefined);
      if (o.returned !== null) events.push({ time: o.returned, rank: o.returnedAt, ends: o, clears: o });
    }
    // A coarse clock gives many events one time. They keep the order in which they were checked.
    events.sort((a, b) => a.time - b.time || a.rank - b.rank);
    this.starts = new Map();
    this.ends = new Map();
    this.times = [];
    this.positions = [];
    const cleared = (o) => (o ? this.starts.get(o) + labelWidth(o) : 0);
    let position = 0;
    for (const { time, begins, ends, clears } of events) {
      position = Math.max(position + MOMENT_GAP, cleared(clears));
      (begins ? this.starts : this.ends).set(begins || ends, position);
      this.times.push(time);
      this.positions.push(position);
    }
    this.length = [...unanswered.values()].reduce((most, o) => Math.max(most, cleared(o)), position) + MOMENT_GAP;
  }

  start(o) {
    return this.starts.get(o);
  }

  end(o) {
    return o.returned === null ? null : this.ends.get(o);
  }

  position(time) {
    if (!this.times.length || time < this.times[0]) return 0;
    const i = floorIndex(this.times, time);
    if (i + 1 === this.times.length) return time > this.times[i] ? this.length : this.positions[i];
    const share = (time - this.times[i]) / (this.times[i + 1] - this.times[i]);
    return this.positions[i] + share * (this.positions[i + 1] - this.positions[i]);
  }
}

/** The operations of one key, drawn on a canvas: a lane for each process that has one in view. */
class Timeline {
  constructor(canvas, timed, onPick) {
    this.canvas = canvas;
    this.timed = timed;
    this.onPick = onPick;
    this.operations = [];
    this.compressed = true;
    this.axis = TRUE_TIME;
    this.from = 0;
    this.to = 1;
    this.picked = null;
    this.hovered = null;
    this.matches = new Set();
    this.contradicting = new Set();
    this.places = new Map();
    this.order = [];
    this.laneHeight = 30;
    this.left = 92;
    this.top = 50;
    this.listen();
  }

  /**
   * Shows other operations; they must be sorted by invocation. The order has the ids of those that were
   * linearized, and the accused one, if there is one, cannot follow them.
   */
  show(operations, contradicting, order, accused, bands) {
    this.operations = operations;
    this.contradicting = new Set(contradicting);
    this.places = new Map(order.map((id, index) => [id, index + 1]));
    this.order = operations.filter((o) => this.places.has(o.id)).sort((a, b) => this.places.get(a.id) - this.places.get(b.id));
    this.accused = operations.find((o) => o.id === accused && !this.places.has(o.id));
    this.bands = bands;
    this.picked = null;
    this.stackRows();
    this.layOut();
  }

  /** Switches between the compressed axis and true time, and stays at the operations in view. */
  compress(compressed) {
    const visible = this.inView().filter((o) => o.returned !== null);
    this.compressed = compressed;
    this.layOut();
    if (visible.length) this.showOnly(new Set(visible.map((o) => o.id)));
    else this.showStart();
  }

  layOut() {
    if (this.compressed) {
      const context = prepareCanvas(this.canvas, this.height || 120);
      const labelWidth = (o) => Math.min(LABEL_MAX, Math.max(28, context.measureText(o.text).width + 18));
      this.axis = new CompressedAxis(this.operations, labelWidth);
      this.first = 0;
      this.last = this.axis.length;
      return;
    }
    this.axis = TRUE_TIME;
    this.first = this.operations.length ? this.operations[0].invoked : 0;
    this.last = this.operations.reduce((last, o) => Math.max(last, this.reach(o)), this.first + 1);
    this.last += (this.last - this.first) * 0.01;
  }

  /** The position of the completion, or of the invocation if there is none. */
  reach(o) {
    return o.returned === null ? this.axis.start(o) : this.axis.end(o);
  }

  /** Operations of one process may overlap in foreign histories; then its lane has several rows. */
  stackRows() {
    const rowsOf = new Map();
    for (const o of this.operations) {
      const rows = rowsOf.get(o.process) || [];
      let row = rows.findIndex((last) => last.returned === null || (last.returned <= o.invoked && last.returnedAt < o.invokedAt));
      if (row < 0) row = rows.length < 6 ? rows.length : 5;
      rows[row] = o;
      o.row = row;
      rowsOf.set(o.process, rows);
    }
  }

  /** The operations that overlap the view. */
  inView() {
    return this.operations.filter((o) => this.axis.start(o) < this.to && (o.returned === null || this.axis.end(o) >= this.from));
  }

  /** Leaves out earlier unanswered operations that play no part here: each would keep a lane for ever. */
  worthDrawing(overlapping) {
    const earlier = (o) => o.returned === null && this.axis.start(o) < this.from;
    const places = overlapping.filter((o) => !earlier(o) && this.places.has(o.id)).map((o) => this.places.get(o.id));
    const least = places.reduce((a, b) => Math.min(a, b), Infinity);
    const most = places.reduce((a, b) => Math.max(a, b), 0);
    const takesEffect = (o) => this.places.get(o.id) >= least - 1 && this.places.get(o.id) <= most;
    return overlapping.filter((o) =>
      !earlier(o) || takesEffect(o) || o === this.picked || this.contradicting.has(o.id) || this.matches.has(o.id));
  }

  stackLanes(visible) {
    const rows = new Map();
    const clients = new Map(visible.map((o) => [o.process, o.client]));
    for (const o of visible) rows.set(o.process, Math.max(rows.get(o.process) || 0, o.row + 1));
    let top = this.top;
    this.lanes = new Map();
    for (const process of [...rows.keys()].sort((a, b) => a - b)) {
      const height = this.laneHeight * rows.get(process);
      this.lanes.set(process, { top, height, client: clients.get(process) });
      top += height;
    }
    this.height = Math.max(top, this.top + this.laneHeight) + 14;
  }

  /** Pixels that the bars have. */
  width() {
    return Math.max(1, this.canvas.clientWidth - this.left - 8);
  }

  showAll() {
    this.view(this.first, this.last);
  }

  /** Shows the beginning; on the compressed axis only as much as leaves every bar its label. */
  showStart() {
    this.view(this.first, this.compressed ? Math.min(this.last, this.width()) : this.last);
  }

  /**
   * Shows the given operations with some room around them. If that would cost the labels, and one of
   * them is the focus, shows that one.
   */
  showOnly(ids, focus) {
    const wanted = this.operations.filter((o) => ids.has(o.id));
    if (!wanted.length) return this.showStart();
    const from = wanted.reduce((least, o) => Math.min(least, this.axis.start(o)), Infinity);
    const to = wanted.reduce((most, o) => Math.max(most, this.reach(o)), -Infinity);
    if (!this.compressed) {
      const room = Math.max((to - from) * 0.35, (this.last - this.first) / 2000, 1);
      return this.view(from - room, to + room);
    }
    const span = Math.min(this.last, this.width());
    const focused = wanted.find((o) => o.id === focus);
    const end = (to - from > span && focused ? this.reach(focused) + span / 4 : (from + to + span) / 2);
    const start = Math.max(0, Math.min(this.last, end) - span);
    this.view(start, start + span);
  }

  view(from, to) {
    const least = this.compressed ? 40 : this.timed ? 100 : 2;
    if (to - from < least) {
      const centre = (from + to) / 2;
      from = centre - least / 2;
      to = centre + least / 2;
    }
    this.from = from;
    this.to = to;
    this.draw();
  }

  zoom(factor, at) {
    const centre = at === undefined ? (this.from + this.to) / 2 : at;
    const all = (this.last - this.first) * 1.2;
    const span = Math.min((this.to - this.from) * factor, all);
    const share = (centre - this.from) / (this.to - this.from);
    this.view(centre - span * share, centre + span * (1 - share));
  }

  pan(share) {
    const shift = (this.to - this.from) * share;
    this.view(this.from + shift, this.to + shift);
  }

  x(position) {
    return this.left + ((position - this.from) / (this.to - this.from)) * this.width();
  }

  position(x) {
    return this.from + ((x - this.left) / this.width()) * (this.to - this.from);
  }

  y(o) {
    return this.lanes.get(o.process).top + o.row * this.laneHeight;
  }

  draw() {
    const overlapping = this.inView();
    const visible = this.worthDrawing(overlapping);
    const hidden = overlapping.length - visible.length;
    document.getElementById("in-view").textContent =
      visible.length + " of " + this.operations.length + " operations" +
      (document.getElementById("cut").hidden ? "" : " of this page") + " in view" +
      (hidden ? "; " + hidden + " earlier of unknown outcome may still take effect (search for \"unknown\")" : "");
    this.stackLanes(visible);
    const context = prepareCanvas(this.canvas, this.height);
    const width = this.canvas.clientWidth;
    this.drawLanes(context, width);
    this.drawBands(context, width);
    this.drawAxis(context, width);
    context.save();
    context.beginPath();
    context.rect(this.left, 0, width - this.left, this.height);
    context.clip();
    this.drawn = [];
    for (const o of visible) this.drawOperation(context, width, o);
    this.drawOrder(context);
    context.restore();
    this.canvas.dataset.from = String(this.from);
    this.canvas.dataset.to = String(this.to);
  }

  drawLanes(context, width) {
    let shaded = false;
    for (const [process, { top, height, client }] of this.lanes) {
      if (shaded) {
        context.fillStyle = colour("lane");
        context.fillRect(0, top, width, height);
      }
      shaded = !shaded;
      context.fillStyle = colour("quiet");
      context.textAlign = "left";
      context.fillText(process < 0 ? "service" : typeof client === "string" ? client : "process " + process, 8, top + 19, this.left - 12);
    }
  }

  drawBands(context, width) {
    const labels = [];
    for (const band of this.bands || []) {
      const x = Math.max(this.left, this.x(this.axis.position(band.from)));
      const end = Math.min(width, this.x(this.axis.position(band.to)));
      if (end < this.left || x > width) continue;
      context.fillStyle = colour("mark-soft");
      context.fillRect(x, this.top, Math.max(1, end - x), this.height);
      context.strokeStyle = colour("mark");
      context.setLineDash([4, 3]);
      context.beginPath();
      context.moveTo(x, this.top);
      context.lineTo(x, this.height);
      context.stroke();
      context.setLineDash([]);
      labels.push({ x: x + 3, text: band.name });
    }
    this.drawLabels(context, width, labels);
  }

  /** Names above the bands, in two rows; one that has no room left is not written over another. */
  drawLabels(context, width, labels) {
    const rows = [[], []];
    labels.sort((a, b) => a.x - b.x).forEach((label) => {
      const row = rows.find((one) => !one.length || one[one.length - 1].x + 40 < label.x);
      if (row) row.push(label);
    });
    context.fillStyle = colour("mark");
    context.textAlign = "left";
    rows.forEach((row, index) => row.forEach((label, place) => {
      const end = place + 1 < row.length ? row[place + 1].x - 8 : width - 4;
      context.fillText(fitting(context, label.text, end - label.x), label.x, 30 + 14 * index);
    }));
  }

  /** The marks of the axis, each a position and a text: round times, or times of events if compressed. */
  ticks() {
    const most = Math.max(2, this.width() / 110);
    const ticks = [];
    if (this.compressed) {
      const { positions, times } = this.axis;
      let next = this.from;
      for (let i = floorIndex(positions, this.from); i < positions.length && positions[i] <= this.to; i++) {
        if (positions[i] < next) continue;
        ticks.push([positions[i], times[i]]);
        next = positions[i] + (this.to - this.from) / most;
      }
      const moment = momentFormat(ticks.map(([, time]) => time), this.timed);
      return ticks.map(([position, time]) => [position, moment(time)]);
    }
    const step = tickDistance(this.to - this.from, most);
    const format = axisFormat(this.from, this.to, step, this.timed);
    for (let tick = Math.ceil(this.from / step) * step; tick <= this.to; tick += step) {
      ticks.push([tick, format(tick)]);
    }
    return ticks;
  }

  drawAxis(context, width) {
    context.fillStyle = colour("quiet");
    context.strokeStyle = colour("line");
    context.textAlign = "center";
    for (const [position, text] of this.ticks()) {
      const x = this.x(position);
      context.beginPath();
      context.moveTo(x, this.top);
      context.lineTo(x, this.height);
      context.stroke();
      if (x + context.measureText(text).width / 2 <= width) context.fillText(text, x, 12);
    }
  }

  drawOperation(context, width, o) {
    const x = this.x(this.axis.start(o));
    const end = o.returned === null ? width : this.x(this.axis.end(o));
    const y = this.y(o) + 5;
    const wide = Math.max(3, end - x);
    const high = this.laneHeight - 10;
    context.globalAlpha = this.matches.size && !this.matches.has(o.id) ? 0.25 : 1;
    if (o.outcome === "unknown") {
      context.fillStyle = colour("warn");
      context.globalAlpha *= 0.35;
      context.fillRect(x, y, wide, high);
      context.globalAlpha = this.matches.size && !this.matches.has(o.id) ? 0.25 : 1;
      context.strokeStyle = colour("warn");
      context.setLineDash([5, 3]);
      context.strokeRect(x, y, wide, high);
      context.setLineDash([]);
    } else {
      context.fillStyle = colour(o.outcome === "ok" ? "accent" : "muted");
      context.fillRect(x, y, wide, high);
    }
    this.drawText(context, o, x, y, wide, high);
    if (this.contradicting.has(o.id)) {
      context.strokeStyle = colour("bad");
      context.lineWidth = 3;
      context.strokeRect(x - 1, y - 1, wide + 2, high + 2);
      context.lineWidth = 1;
    }
    if (o === this.picked || o === this.hovered) {
      context.strokeStyle = colour("ink");
      context.lineWidth = 2;
      context.strokeRect(x - 3, y - 3, wide + 6, high + 6);
      context.lineWidth = 1;
    }
    context.globalAlpha = 1;
    this.drawn.push({ o, x, end: x + wide, y, bottom: y + high });
  }

  /** The order that was found, as a line through the bars; dashed to the operation that cannot follow it. */
  drawOrder(context) {
    const all = this.accused ? this.order.concat(this.accused) : this.order;
    const xs = linearizationPoints(all.map((o) => (
      { start: this.x(this.axis.start(o)), end: o.returned === null ? Infinity : this.x(this.axis.end(o)) })));
    const boxes = new Map(this.drawn.map((box) => [box.o, box]));
    this.points = all.map((o, i) => ({ o, x: xs[i], box: boxes.get(o) })).filter((point) => point.box);
    // Where the points are closer than their strokes are wide, a thick line would hide the bars.
    const dense = this.points.length > this.width() / POINT_GAP;
    context.lineWidth = dense ? 0.5 : 1.5;
    this.points.forEach(({ o, x, box }, i) => {
      const before = this.points[i - 1];
      context.strokeStyle = colour(o === this.accused ? "bad" : "ink");
      context.beginPath();
      context.moveTo(x, box.y - 2);
      context.lineTo(x, box.bottom + 2);
      context.stroke();
      if (!before) return;
      const [from, to] = before.box.y < box.y ? [before.box.bottom + 2, box.y - 2]
        : before.box.y > box.y ? [before.box.y - 2, box.bottom + 2] : [box.bottom + 2, box.bottom + 2];
      context.globalAlpha = o === this.accused ? 1 : 0.55;
      context.setLineDash(o === this.accused ? [4, 3] : []);
      context.beginPath();
      context.moveTo(before.x, from);
      context.lineTo(x, to);
      context.stroke();
      context.setLineDash([]);
      context.globalAlpha = 1;
    });
    context.lineWidth = 1;
  }

  drawText(context, o, x, y, wide, high) {
    const visible = Math.max(x, this.left);
    const room = x + wide - visible;
    if (room < 26) return;
    context.fillStyle = o.outcome === "unknown" ? colour("ink") : colour("on-solid");
    context.textAlign = "left";
    context.save();
    context.beginPath();
    context.rect(visible, y, room - 3, high);
    context.clip();
    context.fillText(o.text, visible + 4, y + high / 2 + 4);
    context.restore();
  }

  at(x, y) {
    for (let i = (this.drawn || []).length - 1; i >= 0; i--) {
      const box = this.drawn[i];
      if (x >= box.x - 2 && x <= box.end + 2 && y >= box.y && y <= box.bottom) return box.o;
    }
    return null;
  }

  /** Pins an operation and brings it into view. */
  pick(o) {
    this.picked = o;
    if (o) {
      const start = this.axis.start(o);
      const end = this.reach(o);
      if (end < this.from || start > this.to) {
        const half = (this.to - this.from) / 2;
        const centre = (start + end) / 2;
        this.view(centre - half, centre + half);
      }
    }
    this.draw();
    this.onPick(o);
  }

  step(direction) {
    const candidates = this.matches.size
      ? this.operations.filter((o) => this.matches.has(o.id))
      : this.operations;
    if (!candidates.length) return;
    const index = candidates.indexOf(this.picked);
    const next = index < 0 ? (direction > 0 ? 0 : candidates.length - 1) : index + direction;
    this.pick(candidates[Math.min(candidates.length - 1, Math.max(0, next))]);
  }

  search(text) {
    const wanted = text.trim().toLowerCase();
    this.matches = new Set(
      wanted
        ? this.operations
            .filter((o) => ("#" + o.id + " " + o.text + " process " + o.client).toLowerCase().includes(wanted))
            .map((o) => o.id)
        : []
    );
    this.draw();
    return wanted ? this.matches.size : -1;
  }

  listen() {
    const canvas = this.canvas;
    const tooltip = document.getElementById("tooltip");
    let dragFrom = null;
    canvas.addEventListener("wheel", (event) => {
      event.preventDefault();
      if (Math.abs(event.deltaX) > Math.abs(event.deltaY)) this.pan(event.deltaX / 1200);
      else this.zoom(event.deltaY > 0 ? 1.2 : 1 / 1.2, this.position(event.offsetX));
    }, { passive: false });
    canvas.addEventListener("pointerdown", (event) => {
      dragFrom = { x: event.offsetX, from: this.from, to: this.to, moved: false };
      canvas.setPointerCapture(event.pointerId);
    });
    canvas.addEventListener("pointermove", (event) => {
      if (dragFrom) {
        const shift = ((dragFrom.x - event.offsetX) / this.width()) * (dragFrom.to - dragFrom.from);
        dragFrom.moved = dragFrom.moved || Math.abs(event.offsetX - dragFrom.x) > 3;
        this.view(dragFrom.from + shift, dragFrom.to + shift);
        return;
      }
      const o = this.at(event.offsetX, event.offsetY);
      if (o !== this.hovered) {
        this.hovered = o;
        this.draw();
      }
      tooltip.hidden = !o;
      if (o) {
        tooltip.replaceChildren(...describeLines(o, this.timed).map((line) => {
          const div = document.createElement("div");
          div.textContent = line;
          return div;
        }));
        const limit = Math.max(0, canvas.clientWidth - tooltip.offsetWidth - 8);
        tooltip.style.left = Math.min(event.offsetX + 14, limit) + "px";
        tooltip.style.top = event.offsetY + 18 + "px";
      }
    });
    canvas.addEventListener("pointerup", (event) => {
      if (dragFrom && !dragFrom.moved) this.pick(this.at(event.offsetX, event.offsetY));
      dragFrom = null;
    });
    canvas.addEventListener("pointerleave", () => {
      tooltip.hidden = true;
      if (this.hovered) {
        this.hovered = null;
        this.draw();
      }
    });
  }
}

"use strict";

/** Latency quantiles and rates over the whole history, with the same fault bands as the timeline. */
class Plots {
  constructor(data, bands, timed) {
    this.data = data;
    this.bands = bands;
    this.timed = timed;
  }

  draw() {
    const latency = document.getElementById("latency");
    const rate = document.getElementById("rate");
    // The greatest first: where quantiles are equal, the line of the smaller one lies on top.
    const style = { max: colour("muted"), p99: colour("mark"), p50: colour("accent") };
    this.chart(latency, "latency", Object.keys(style).map((name) => ({
      name, values: this.data[name], colour: style[name],
    })), true, (value) => axisFormat(0, value, value, this.timed)(value));
    const perSlice = this.timed ? 1e9 / this.data.slice : 1;
    const outcomes = { ok: colour("accent"), fail: colour("muted"), unknown: colour("warn") };
    this.chart(rate, this.timed ? "operations per second" : "operations per slice",
      Object.keys(outcomes).map((name) => ({
        name: { ok: "done", fail: "refused", unknown: "outcome unknown" }[name],
        values: this.data[name].map((count) => count * perSlice),
        colour: outcomes[name],
      })), false, (value) => (value >= 10 ? Math.round(value) : value.toFixed(1)).toString());
  }

  chart(canvas, title, series, logarithmic, format) {
    const height = 170;
    const context = prepareCanvas(canvas, height);
    const area = { left: 78, top: 22, right: canvas.clientWidth - 10, bottom: height - 20 };
    let most = 0;
    let least = Infinity;
    for (const one of series) {
      for (const value of one.values) {
        if (value > most) most = value;
        if (value > 0 && value < least) least = value;
      }
    }
    if (most <= 0) most = 1;
    if (!Number.isFinite(least)) least = most / 10;
    const floor = logarithmic ? Math.floor(Math.log10(least)) : 0;
    const ceiling = logarithmic ? Math.max(Math.ceil(Math.log10(most)), floor + 1) : most * 1.05;
    const y = (value) => {
      const position = logarithmic ? Math.max(Math.log10(value), floor) : value;
      return area.bottom - ((position - floor) / (ceiling - floor)) * (area.bottom - area.top);
    };
    const slices = series[0].values.length;
    const x = (slice) => area.left + ((slice + 0.5) / slices) * (area.right - area.left);
    this.frame(context, area, title, series, slices);
    context.textAlign = "right";
    context.fillStyle = colour("quiet");
    const steps = logarithmic ? ceiling - floor : 2;
    for (let step = 0; step <= steps; step++) {
      const value = logarithmic ? Math.pow(10, floor + step) : (ceiling * step) / steps;
      context.fillText(format(value), area.left - 8, y(value) + (step === 0 ? 0 : 4));
    }
    for (const one of series) {
      context.strokeStyle = one.colour;
      context.lineWidth = one.name === "max" ? 6 : 1.5;
      context.globalAlpha = one.name === "max" ? 0.45 : 1;
      context.lineJoin = "round";
      context.beginPath();
      let drawing = false;
      one.values.forEach((value, slice) => {
        if (value < 0) {
          drawing = false;
          return;
        }
        if (drawing) context.lineTo(x(slice), y(value));
        else context.moveTo(x(slice), y(value));
        drawing = true;
      });
      context.stroke();
      context.fillStyle = one.colour;
      one.values.forEach((value, slice) => {
        if (value > 0) context.fillRect(x(slice) - 1.5, y(value) - 1.5, 3, 3);
      });
      context.lineWidth = 1;
    }
  }

  frame(context, area, title, series, slices) {
    const span = this.data.slice * slices;
    const x = (time) => area.left + (time / span) * (area.right - area.left);
    for (const band of this.bands) {
      context.fillStyle = colour("mark-soft");
      const from = Math.max(area.left, x(band.from));
      context.fillRect(from, area.top, Math.max(1, Math.min(area.right, x(band.to)) - from), area.bottom - area.top);
    }
    context.strokeStyle = colour("line");
    context.strokeRect(area.left, area.top, area.right - area.left, area.bottom - area.top);
    context.fillStyle = colour("ink");
    context.textAlign = "left";
    context.fillText(title, area.left, 13);
    let at = area.left + context.measureText(title).width + 24;
    for (const one of series) {
      context.fillStyle = one.colour;
      context.fillRect(at, 6, 14, 8);
      context.fillStyle = colour("quiet");
      context.fillText(one.name, at + 19, 14);
      at += context.measureText(one.name).width + 42;
    }
    const step = tickDistance(span, Math.max(2, (area.right - area.left) / 90));
    const format = axisFormat(0, span, step, this.timed);
    context.textAlign = "center";
    context.fillStyle = colour("quiet");
    for (let tick = 0; tick <= span; tick += step) {
      const text = format(tick);
      const half = context.measureText(text).width / 2;
      const at = Math.min(x(tick), area.right - half);
      context.fillText(text, at, area.bottom + 15);
    }
  }
}

"use strict";
(() => {
  const data = JSON.parse(document.getElementById("data").textContent);
  const byId = (id) => document.getElementById(id);
  const root = document.documentElement;
  const color = (name) => getComputedStyle(root).getPropertyValue(name).trim();
  const nodeColor = (node) => color("--node" + node);
  const clamp = (value, low, high) => Math.max(low, Math.min(value, high));
  const count = (number) => number.toLocaleString("en-US");
  const plural = (number, one, many = one + "s") => (number === 1 ? one : many);
  const counted = (number, noun) => `${count(number)} ${plural(number, noun)}`;
  const seconds = (nanos, digits = 2) => (nanos / 1e9).toFixed(digits) + " s";
  const micros = (value) =>
    value < 0 ? "" : value < 1000 ? value + " µs" : value < 1e6 ? (value / 1e3).toFixed(1) + " ms" : (value / 1e6).toFixed(2) + " s";

  function element(tag, text, className) {
    const made = document.createElement(tag);
    if (text !== undefined) made.textContent = text;
    if (className) made.className = className;
    return made;
  }

  function row(table, cells, className) {
    const made = byId(table).tBodies[0].insertRow();
    if (className) made.className = className;
    for (const [text, cellClass] of cells) made.append(element("td", text, cellClass));
    return made;
  }

  // Each process has its own hue between green and magenta. Red and amber mark losses and faults.
  data.nodes.forEach((_, node) => {
    const hue = 150 + ((110 + (200 * node) / data.nodes.length) % 200);
    root.style.setProperty("--node" + node, `oklch(var(--lightness${node % 2}) 0.15 ${hue})`);
  });

  /* ---- head ---- */

  const totals = data.totals;
  document.title = `Leasehold report, seed ${data.seed}`;
  byId("title").textContent = `Seed ${data.seed}: ${counted(totals.calls, "call")} under ${counted(totals.injectedFaults, "fault")}`;
  byId("subtitle").textContent =
    `${data.cluster}, ${counted(totals.leases, "lease")}, ${seconds(data.endedAt, 1)}${data.started ? ", started " + data.started : ""}`;
  byId("badge").append(element("b", data.badge.headline), ...data.badge.remarks.map((remark) => element("small", remark)));
  byId("badge").classList.add(data.badge.tone);
  byId("gaps-card").hidden = data.gaps.length === 0;
  for (const gap of data.gaps) byId("gaps").append(element("li", gap));
  const brokenRules = data.rules.filter((rule) => rule.broken > 0);
  const { freeNanos, settlingNanos, stalledNanos } = data.betweenFaults;
  const betweenNanos = freeNanos + settlingNanos + stalledNanos;

  const violated = brokenRules.reduce((sum, rule) => sum + rule.broken, 0);
  const missed = Object.values(totals.missed).reduce((sum, times) => sum + times, 0);
  const tally = (number, noun, rest = "", className = "") => [count(number), plural(number, noun) + rest, className];
  for (const [value, label, className] of [
    tally(totals.calls, "call", " checked"),
    tally(totals.samples, "sample", " of checkAlive"),
    tally(totals.holds, "hold", " of " + counted(totals.leases, "lease")),
    [count(totals.losses), plural(totals.losses, "loss", "losses") + " reported"],
    tally(totals.injectedFaults, "fault", " of " + counted(Object.keys(totals.byKind).length, "kind")),
    [seconds(totals.outageNanos, 1), `longest outage, from ${seconds(totals.outageFrom, 1)}`],
    tally(totals.unknown, "call", " with an unknown outcome"),
    tally(violated, "violation", "", violated ? data.badge.tone : ""),
    ...(betweenNanos ? [[seconds(freeNanos, 1), `free of faults, of ${seconds(betweenNanos, 1)} between faults`]] : []),
    ...(totals.checkpointSaves ? [tally(totals.checkpointSaves, "checkpoint", " saved")] : []),
    ...(totals.taskRuns ? [tally(totals.taskRuns, "singleton task run")] : []),
    ...(totals.stalls ? [tally(totals.stalls, "host stall", "", "warn")] : []),
    ...(missed ? [tally(missed, "fault", " that could not be injected", "warn")] : []),
  ]) {
    const tile = element("div", undefined, "tile " + (className || ""));
    tile.append(element("b", value), element("span", label));
    byId("tiles").append(tile);
  }

  byId("command").textContent = data.command;
  byId("copy").onclick = () => navigator.clipboard && navigator.clipboard.writeText(data.command);
  for (const [name, text] of Object.entries(data.notes).sort()) byId("notes").append(element("dt", name), element("dd", text));

  /* ---- tables ---- */

  for (const rule of data.rules) {
    const verdict = rule.broken ? [`failed ${count(rule.broken)}×`, data.badge.tone] : rule.judged ? ["passed", "good"] : ["not exercised", "none"];
    row("rules", [[rule.rule, "rule"], [rule.promise], [count(rule.judged), "number"], verdict]);
  }
  for (const fault of data.faults) {
    const parameters = Object.entries(fault.parameters).sort().map(([name, value]) => `${name} ${value}`).join(", ");
    row(
      "faults",
      [
        [seconds(fault.from, 1), "number"],
        [fault.injected ? seconds(fault.to - fault.from, 1) : "", "number"],
        [fault.kind + (parameters ? ` (${parameters})` : "")],
        [fault.targets.join(", ")],
        [fault.injected ? fault.means : "NOT INJECTED: " + fault.means],
      ],
      fault.injected ? "" : "missed");
  }
  for (const latency of data.series.latencies) {
    row("latencies", [[latency.call], ...[count(latency.count), ...["p50", "p90", "p99", "p999", "max"].map((key) => micros(latency[key]))].map((text) => [text, "number"])]);
  }
  const reasons = {};
  for (const lease of data.leases) for (const loss of lease.losses) reasons[loss.reason] = (reasons[loss.reason] || 0) + 1;
  for (const [reason, number] of Object.entries(reasons).sort((a, b) => b[1] - a[1])) row("losses", [[reason.toLowerCase().replace("_", " ")], [count(number), "number"]]);

  /* ---- violations ---- */

  const kinds = { granted: "--good", released: "--text", refused: "--refused", unknown: "--unknown", failed: "--bad" };
  const shownPerRule = 8;

  /** The timeline around a violation, with thick bars for holds and thin bars for calls. */
  function bars(violation) {
    const box = element("div", undefined, "bars");
    const { from, to } = violation;
    const lease = data.leases.find((one) => one.name === violation.lease);
    const holds = (lease?.holds ?? []).filter((hold) => hold.to > from && hold.from < to);
    const handles = [...new Set([...violation.around, ...holds].map((one) => one.handle))].sort();
    if (!handles.length) return box;
    const left = (at) => (100 * (clamp(at, from, to) - from)) / (to - from);
    const bar = (one, className, background, text) => {
      const made = element("i", undefined, className);
      made.style.left = left(one.from) + "%";
      made.style.width = Math.max(0.2, left(one.to) - left(one.from)) + "%";
      made.style.background = background;
      made.title = `${text}\n${seconds(one.from, 6)} .. ${seconds(one.to, 6)}`;
      return made;
    };
    for (const handle of handles) {
      const track = element("div", undefined, "track");
      for (const hold of holds.filter((one) => one.handle === handle)) {
        track.append(bar(hold, "hold", `var(--node${hold.node})`, `token ${hold.token}, ${hold.end}`));
      }
      for (const call of violation.around.filter((one) => one.handle === handle)) {
        track.append(bar(call, "call", `var(${kinds[call.kind]})`, call.text));
      }
      const mark = element("u");
      mark.style.left = left(violation.at) + "%";
      track.prepend(mark);
      box.append(element("span", handle), track);
    }
    const axis = element("div", undefined, "bar-axis");
    axis.append(element("span", seconds(from, 3)), element("span", seconds(to, 3)));
    const key = element("div", undefined, "legend");
    legend(key, [
      ...data.nodes.flatMap((node, index) => (holds.some((hold) => hold.node === index) ? [["held by " + node, "--node" + index, "hold"]] : [])),
      ...Object.entries(kinds).map(([kind, name]) => [kind, name, "call"]),
      ["violation", "--bad", "instant"],
    ]);
    box.append(axis, key);
    return box;
  }

  if (data.violations.length) {
    byId("violations-card").hidden = false;
    const shown = {};
    for (const violation of data.violations) {
      shown[violation.rule] = (shown[violation.rule] || 0) + 1;
      if (shown[violation.rule] > shownPerRule) continue;
      const box = element("div", undefined, "violation");
      box.append(element("h3", `${violation.rule} ${violation.lease ? violation.lease + ": " : ""}${violation.what}`));
      box.append(element("p", `Promised: ${violation.promise}.`, "muted"));
      box.append(bars(violation));
      const table = element("table");
      for (const evidence of violation.evidence) {
        const line = table.insertRow();
        line.append(element("td", evidence.role), element("td", evidence.text));
      }
      const show = element("button", "show on the timeline");
      show.onclick = () => reveal(violation);
      box.append(table, show);
      byId("violations").append(box);
    }
    for (const rule of brokenRules) {
      if (rule.broken > shownPerRule) byId("violations").append(element("p", `and ${count(rule.broken - shownPerRule)} more of ${rule.rule}`, "muted"));
    }
  }

  /* ---- drawing ---- */

  function prepare(id, height) {
    const canvas = byId(id);
    const ratio = window.devicePixelRatio || 1;
    const width = canvas.parentElement.clientWidth;
    canvas.style.height = height + "px";
    canvas.width = Math.round(width * ratio);
    canvas.height = Math.round(height * ratio);
    const pen = canvas.getContext("2d");
    pen.setTransform(ratio, 0, 0, ratio, 0, 0);
    pen.clearRect(0, 0, width, height);
    pen.font = "11px system-ui, sans-serif";
    return { pen, width, height, write: writer(pen, width) };
  }

  /** Returns a function that draws a label inside the canvas, unless it would overlap an earlier one. */
  function writer(pen, width) {
    const taken = [];
    return (text, x, y, align, fill) => {
      const wide = pen.measureText(text).width;
      const wanted = x - wide * { left: 0, center: 0.5, right: 1 }[align];
      const left = clamp(wanted, 0, width - wide);
      if (taken.some((box) => Math.abs(box.y - y) < 12 && box.left < left + wide + 4 && left < box.right + 4)) return;
      taken.push({ left, right: left + wide, y });
      pen.textAlign = align;
      pen.fillStyle = color("--card"); // keeps the lines of the timeline out of the text
      pen.fillRect(left - 1, y - 9, wide + 2, 12);
      pen.fillStyle = fill;
      pen.fillText(text, x + left - wanted, y);
    };
  }

  function steps(span, wanted) {
    const rough = span / wanted;
    const power = Math.pow(10, Math.floor(Math.log10(rough)));
    return [1, 2, 5, 10].map((factor) => factor * power).find((step) => step >= rough);
  }

  /** Labels a multiple of a step with as many decimals as the step has. */
  function tick(value, step) {
    const digits = Math.max(0, Math.ceil(-Math.log10(step) - 1e-9));
    return value.toLocaleString("en-US", { minimumFractionDigits: digits, maximumFractionDigits: digits });
  }

  /** Returns the round instants of a period that is so many pixels wide, with their labels. */
  function timeTicks(first, last, pixels) {
    const step = steps(last - first, pixels / 70);
    const ticks = [];
    for (let at = Math.max(0, Math.ceil(first / step)) * step; at <= last; at += step) ticks.push([at, tick(at / 1e9, step / 1e9) + " s"]);
    return ticks;
  }

  /** Fills a colour key. Each entry has a label, the name of its colour, and optionally a shape. */
  function legend(key, entries) {
    for (const [label, name, shape] of entries) {
      const entry = element("span");
      const swatch = element("i", undefined, shape);
      swatch.style.background = `var(${name})`;
      entry.append(swatch, label);
      key.append(entry);
    }
  }

  const LEFT = 24;
  const RIGHT = 4;
  const SPAN_MIN = 1e6;
  const end = Math.max(data.endedAt, SPAN_MIN);
  let from = 0;
  let to = end;
  let hits = [];
  /** The violation that the user has chosen, the index of its lanes, and the rows below them. */
  let revealed = null;

  /** The labels have a canvas of their own, which stays in sight while the lanes scroll. */
  function timeAxis(pen, width, top, bottom) {
    const x = (at) => LEFT + ((at - from) / (to - from)) * (width - LEFT - RIGHT);
    const { write } = prepare("time-axis", 22);
    pen.strokeStyle = color("--grid");
    for (const [at, label] of timeTicks(from, to, width - LEFT - RIGHT)) {
      pen.beginPath();
      pen.moveTo(x(at), top);
      pen.lineTo(x(at), bottom);
      pen.stroke();
      write(label, x(at), 14, "center", color("--muted"));
    }
    return x;
  }

  function faultLabel(fault) {
    return fault.kind + (fault.targets.length && fault.targets.length < data.nodes.length ? " " + fault.targets.join(",") : "");
  }

  /** Packs the faults into the fewest rows that leave room for their labels on a wide screen. */
  function packFaults() {
    const rows = [];
    for (const fault of data.faults.filter((one) => one.injected)) {
      const room = faultLabel(fault).length * end * 0.0062;
      const row = rows.find((one) => one.end <= Math.min(fault.from, end - room)) ?? rows[rows.push({ faults: [] }) - 1];
      row.faults.push(fault);
      row.end = Math.max(fault.to, fault.from + room) + end * 0.005;
    }
    return rows.map((row) => row.faults);
  }

  const faultRows = packFaults();
  const rowHeight = 18;
  const laneHeight = 13;
  const faultsTop = 34;
  const lanesHeight = data.nodes.length * laneHeight;
  const titleHeight = 22;

  /** Returns the top of a lease's lanes by its index, and that of the nodes' lanes for -1. */
  function lanesTop(group) {
    const evidenceRows = revealed && group > revealed.group ? revealed.rows.length : 0;
    return faultsTop + (faultRows.length + evidenceRows) * rowHeight + titleHeight + (group + 1) * (lanesHeight + titleHeight);
  }

  function draw() {
    const bottom = lanesTop(data.leases.length) - titleHeight;
    const { pen, width, write } = prepare("timeline", bottom);
    hits = [];
    if (revealed) {
      const top = lanesTop(revealed.group);
      pen.fillStyle = color("--bad-soft");
      pen.fillRect(0, top - 18, width, lanesTop(revealed.group + 1) - top);
    }
    for (let group = -1; group < data.leases.length; group++) lanes(pen, width, lanesTop(group));
    const x = timeAxis(pen, width, 12, bottom);
    pen.save();
    pen.beginPath();
    pen.rect(LEFT, 0, width - LEFT - RIGHT, bottom);
    pen.clip();
    drawFaults(pen, x, bottom);
    drawNodes(pen, x);
    data.leases.forEach((lease, index) => drawLease(pen, x, lease, lanesTop(index)));
    drawViolations(pen, x, bottom);
    drawEvidence(pen, x);
    pen.restore();
    labels(pen, x, write);
  }

  function lanes(pen, width, top) {
    pen.fillStyle = color("--lane");
    for (let node = 0; node < data.nodes.length; node++) pen.fillRect(LEFT, top + node * laneHeight, width - LEFT - RIGHT, laneHeight - 2);
  }

  const isShown = (period) => period.to >= from && period.from <= to;
  const isDimmed = (violation) => revealed !== null && violation !== revealed.violation;
  /** The chosen one comes first, so that no other label displaces its own. */
  const shownViolations = () => data.violations.filter(({ at }) => at >= from && at <= to).sort((a, b) => isDimmed(a) - isDimmed(b));
  const evidenceTop = (index) => lanesTop(revealed.group) + lanesHeight + 2 + index * rowHeight;

  /** Draws all text last, so that nothing covers it. */
  function labels(pen, x, write) {
    write("faults", 0, faultsTop - 6, "left", color("--muted"));
    for (let group = -1; group < data.leases.length; group++) {
      const top = lanesTop(group);
      write(data.leases[group]?.name ?? "nodes", 0, top - 5, "left", color(group < 0 ? "--muted" : "--text"));
      data.nodes.forEach((node, index) => write(node, LEFT - 6, top + index * laneHeight + 9, "right", nodeColor(index)));
    }
    faultRows.forEach((faults, row) => faults.forEach((fault, index) => {
      const left = Math.max(x(fault.from), LEFT);
      const fits = left + pen.measureText(faultLabel(fault)).width <= x(faults[index + 1]?.from ?? Infinity);
      if (isShown(fault) && fits) write(faultLabel(fault), left, faultsTop + row * rowHeight + 13, "left", color("--warn"));
    }));
    revealed?.rows.forEach((row, index) => {
      if (isShown(row)) write(row.label, Math.max(x(row.from), LEFT), evidenceTop(index) + 13, "left", color(row.color));
    });
    pen.font = "bold " + pen.font;
    for (const violation of shownViolations()) write(violation.rule, x(violation.at), 9, "center", color(isDimmed(violation) ? "--muted" : "--bad"));
  }

  /** Draws a period as a thin bar, with room for its label below. */
  function drawPeriod(pen, x, period, top, fill, text) {
    const left = x(Math.max(period.from, from));
    const wide = Math.max(6, x(Math.min(period.to, to)) - left);
    pen.fillStyle = fill;
    pen.fillRect(left, top, wide, 3);
    hit(left - 3, top - 2, wide + 6, rowHeight, text);
  }

  function drawEvidence(pen, x) {
    revealed?.rows.forEach((row, index) => {
      if (isShown(row)) drawPeriod(pen, x, row, evidenceTop(index), color(row.color), row.text);
    });
  }

  function drawFaults(pen, x, bottom) {
    faultRows.forEach((faults, row) => faults.filter(isShown).forEach((fault) => {
      pen.fillStyle = color("--fault");
      if (fault.disturbs) pen.fillRect(x(fault.from), 12, Math.max(2, x(fault.to) - x(fault.from)), bottom - 12);
      const parameters = Object.entries(fault.parameters).map((pair) => pair.join(" ")).join(", ");
      const text = `fault ${fault.id}: ${faultLabel(fault)}\n${parameters}\n${seconds(fault.from)} .. ${seconds(fault.to)}\n${fault.means}`;
      drawPeriod(pen, x, fault, faultsTop + row * rowHeight, color("--fault-bar"), text);
    }));
    if (data.faultsOverAt > 0 && data.faultsOverAt < data.endedAt) {
      pen.strokeStyle = color("--good");
      pen.setLineDash([4, 3]);
      pen.beginPath();
      pen.moveTo(x(data.faultsOverAt), 12);
      pen.lineTo(x(data.faultsOverAt), bottom);
      pen.stroke();
      pen.setLineDash([]);
      hit(x(data.faultsOverAt) - 2, 12, 5, bottom, "end of fault injection");
    }
  }

  function drawNodes(pen, x) {
    for (let node = 0; node < data.nodes.length; node++) {
      pen.fillStyle = nodeColor(node);
      pen.globalAlpha = 0.35;
      pen.fillRect(x(0), lanesTop(-1) + node * laneHeight + 3, x(data.endedAt) - x(0), laneHeight - 8);
      pen.globalAlpha = 1;
    }
    for (const span of data.lives) {
      const left = x(span.from);
      const wide = Math.max(2, x(span.to) - left);
      const top = lanesTop(-1) + span.node * laneHeight;
      pen.fillStyle = color({ paused: "--paused", starting: "--starting", stalled: "--stalled" }[span.state] || "--down");
      pen.fillRect(left, top, wide, laneHeight - 2);
      hit(left, top, wide, laneHeight, `${data.nodes[span.node]} ${span.state}\n${seconds(span.from)} .. ${seconds(span.to)}`);
    }
  }

  function drawLease(pen, x, lease, top) {
    for (const hold of lease.holds) {
      if (!isShown(hold)) continue;
      const left = x(hold.from);
      const wide = Math.max(1, x(hold.to) - left);
      const lane = top + hold.node * laneHeight;
      pen.fillStyle = nodeColor(hold.node);
      pen.globalAlpha = wide < 2 ? 0.6 : 1;
      pen.fillRect(left, lane, wide, laneHeight - 2);
      pen.globalAlpha = 1;
      if (wide > 3) hit(left, lane, wide, laneHeight, `${lease.name}: token ${hold.token}\n${hold.handle}, ${hold.end}\n${seconds(hold.from, 4)} .. ${seconds(hold.to, 4)}`);
    }
    for (const loss of lease.losses) {
      if (loss.at < from || loss.at > to) continue;
      const at = x(loss.at);
      const lane = top + loss.node * laneHeight;
      pen.fillStyle = color("--bad");
      pen.beginPath();
      pen.moveTo(at, lane - 2);
      pen.lineTo(at + 4.5, lane + laneHeight / 2 - 1);
      pen.lineTo(at, lane + laneHeight);
      pen.lineTo(at - 4.5, lane + laneHeight / 2 - 1);
      pen.fill();
      hit(at - 5, lane, 10, laneHeight, `${lease.name}: token ${loss.token} lost, ${loss.reason}\n${loss.handle}\n${seconds(loss.at, 4)}`);
    }
  }

  function drawViolations(pen, x, bottom) {
    for (const violation of shownViolations().reverse()) {
      const at = x(violation.at);
      pen.strokeStyle = color(isDimmed(violation) ? "--muted" : "--bad");
      pen.setLineDash(isDimmed(violation) ? [2, 4] : []);
      pen.lineWidth = violation === revealed?.violation ? 3 : 1.5;
      pen.beginPath();
      pen.moveTo(at, 12);
      pen.lineTo(at, bottom);
      pen.stroke();
      pen.setLineDash([]);
      pen.lineWidth = 1;
      hit(at - 4, 0, 8, bottom, `${violation.rule} ${violation.lease}\n${violation.what}`);
    }
  }

  function hit(left, top, wide, high, text) {
    hits.push({ left, top, right: left + wide, bottom: top + high, text });
  }

  /* ---- charts ---- */

  /** Draws a chart of the whole run. `format` labels each multiple of `step` up to `top`. */
  function chart(id, top, step, draws, format) {
    const { pen, width, height, write } = prepare(id, 210);
    const bottom = height - 24;
    const right = width - 18;
    const left = 54;
    const x = (at) => left + (at / end) * (right - left);
    const y = (value) => bottom - (value / top) * (bottom - 10);
    pen.fillStyle = color("--fault");
    for (const fault of data.faults) if (fault.injected && fault.disturbs) pen.fillRect(x(fault.from), 10, Math.max(1, x(fault.to) - x(fault.from)), bottom - 10);
    pen.strokeStyle = color("--grid");
    for (let value = 0; value <= top; value += step) {
      pen.beginPath();
      pen.moveTo(left, y(value));
      pen.lineTo(right, y(value));
      pen.stroke();
      write(format(value), left - 6, y(value) + 4, "right", color("--muted"));
    }
    for (const [at, label] of timeTicks(0, end, right - left)) write(label, x(at), bottom + 17, "center", color("--muted"));
    draws(pen, x, y, write);
  }

  function drawThroughput() {
    const { binNanos, ok, refused, failed, unknown } = data.series;
    const scale = 1e9 / binNanos;
    const layers = [[ok, "--n0"], [refused, "--refused"], [failed, "--bad"], [unknown, "--unknown"]];
    const sums = ok.map((_, bin) => layers.reduce((sum, [values]) => sum + values[bin], 0) * scale);
    const top = Math.max(1, ...sums) * 1.08;
    const step = steps(top, 4);
    chart("throughput", top, step, (pen, x, y) => {
      const below = ok.map(() => 0);
      for (const [values, name] of layers) {
        pen.fillStyle = color(name);
        values.forEach((value, bin) => {
          if (!value) return;
          const base = below[bin];
          below[bin] += value * scale;
          const left = x(bin * binNanos);
          pen.fillRect(left, y(below[bin]), Math.max(1, x((bin + 1) * binNanos) - left - 0.5), y(base) - y(below[bin]));
        });
      }
    }, (value) => tick(value, step));
  }

  /** Labels a latency of ten to the given power of microseconds. */
  function decade(power) {
    const unit = Math.min(2, Math.floor(power / 3));
    return `${count(10 ** (power - 3 * unit))} ${["µs", "ms", "s"][unit]}`;
  }

  function drawLatency() {
    const { binNanos, p50, p99 } = data.series;
    // Logarithmic: latencies of seconds during faults would hide the usual milliseconds.
    const low = 2;
    const high = Math.max(4, Math.ceil(Math.log10(Math.max(10, ...p99))));
    chart("latency", high - low, 1, (pen, x, y, write) => {
      const point = (value, bin) => (value < 0 ? null : [x(Math.min(end, (bin + 0.5) * binNanos)), y(Math.max(0, Math.log10(Math.max(1, value)) - low))]);
      // Both have the same value in a bin with one call, so the one behind is wider.
      drawCurve(pen, p99.map(point), color("--n2"), 4);
      drawCurve(pen, p50.map(point), color("--n1"), 2.2);
      if (p50.every((value) => value < 0)) write("no call completed without waiting", x(end / 2), y(high - low - 0.5), "center", color("--muted"));
    }, (value) => decade(value + low));
  }

  /** Joins neighbouring points, of which null is a gap. A point without neighbours gets a dot. */
  function drawCurve(pen, points, fill, radius) {
    pen.strokeStyle = pen.fillStyle = fill;
    pen.lineWidth = radius * 0.7;
    pen.lineCap = "round";
    points.forEach((point, index) => {
      if (!point) return;
      pen.beginPath();
      if (points[index + 1]) {
        pen.moveTo(...point);
        pen.lineTo(...points[index + 1]);
        pen.stroke();
      } else if (!points[index - 1]) {
        pen.arc(...point, radius, 0, 2 * Math.PI);
        pen.fill();
      }
    });
  }

  function drawAll() {
    draw();
    drawThroughput();
    drawLatency();
  }

  legend(byId("legend"), [
    ...data.nodes.map((node, index) => ["held by " + node, "--node" + index]),
    ["lost", "--bad"], ["fault", "--fault-bar"], ["paused", "--paused"], ["down", "--down"],
    ["starting", "--starting"], ["host stall", "--stalled"],
  ]);
  legend(byId("throughput-legend"), [["succeeded", "--n0"], ["refused", "--refused"], ["failed", "--bad"], ["unknown", "--unknown"]]);
  legend(byId("latency-legend"), [["median", "--n1"], ["p99 (non-waiting acquires and releases, log scale)", "--n2"]]);

  /* ---- navigation ---- */

  function look(newFrom, newTo) {
    const span = Math.min(Math.max(newTo - newFrom, SPAN_MIN), end);
    from = Math.min(Math.max(0, newFrom), end - span);
    to = from + span;
    draw();
  }

  /** Shows a violation in the lanes of its lease, or in those of the nodes if it has no lease. */
  function reveal(violation) {
    const { rule, at, what, evidence } = violation;
    revealed = {
      violation,
      group: data.leases.findIndex((lease) => lease.name === violation.lease),
      rows: [
        ...evidence.map((one) => ({ ...one, label: one.role + (one.node ? ": " + one.node : ""), text: `${one.role}\n${one.text}`, color: "--text" })),
        { from: at, to: at, label: "this violation: " + rule, text: what, color: "--bad" },
      ],
    };
    look(violation.from, violation.to);
    const middle = lanesTop(revealed.group) + lanesHeight;
    window.scrollBy({ top: canvas.getBoundingClientRect().top + middle - window.innerHeight / 2, behavior: "smooth" });
  }

  /** The chosen violation stays in sight, because distant evidence can make it small. */
  function centre() {
    return shownViolations().find((one) => one === revealed?.violation)?.at ?? (from + to) / 2;
  }

  function zoom(factor, around = centre()) {
    look(around - (around - from) * factor, around + (to - around) * factor);
  }

  const canvas = byId("timeline");
  const pointerX = (event) => clamp(event.clientX - canvas.getBoundingClientRect().left, LEFT, canvas.clientWidth - RIGHT);
  const timeAt = (x) => from + ((x - LEFT) / (canvas.clientWidth - LEFT - RIGHT)) * (to - from);
  canvas.addEventListener("wheel", (event) => {
    // Only some systems turn the wheel sideways while Shift is held.
    const isSideways = Math.abs(event.deltaX) > Math.abs(event.deltaY);
    if (event.ctrlKey || event.metaKey) {
      event.preventDefault();
      zoom(event.deltaY > 0 ? 1.25 : 0.8, timeAt(pointerX(event)));
    } else if (isSideways || event.shiftKey) {
      event.preventDefault();
      const shift = ((to - from) * (isSideways ? event.deltaX : event.deltaY)) / 800;
      look(from + shift, to + shift);
    }
  }, { passive: false });

  const DRAG_MIN = 6;
  const selection = byId("selection");
  let dragFrom = null;
  const dragged = (event) => [dragFrom, pointerX(event)].sort((a, b) => a - b);
  canvas.addEventListener("pointerdown", (event) => {
    if (event.button !== 0) return;
    dragFrom = pointerX(event);
  });
  // A drag can leave the timeline.
  window.addEventListener("pointermove", (event) => {
    if (dragFrom === null) return;
    const [left, right] = dragged(event);
    selection.hidden = right - left < DRAG_MIN;
    selection.style.left = left + "px";
    selection.style.width = right - left + "px";
  });
  for (const name of ["pointerup", "pointercancel"]) {
    window.addEventListener(name, (event) => {
      if (name === "pointerup" && !selection.hidden) look(...dragged(event).map(timeAt));
      dragFrom = null;
      selection.hidden = true;
    });
  }
  canvas.addEventListener("dblclick", () => look(0, end));
  canvas.addEventListener("mousemove", (event) => {
    const box = canvas.getBoundingClientRect();
    const [x, y] = [event.clientX - box.left, event.clientY - box.top];
    const found = hits.filter((one) => x >= one.left && x <= one.right && y >= one.top && y <= one.bottom).pop();
    const tip = byId("tip");
    tip.hidden = !found || dragFrom !== null;
    if (!tip.hidden) {
      tip.textContent = found.text;
      tip.style.left = clamp(event.clientX + 14, 0, root.clientWidth - tip.offsetWidth) + "px";
      tip.style.top = clamp(event.clientY + 16, 0, root.clientHeight - tip.offsetHeight) + "px";
    }
  });
  const hideTip = () => { byId("tip").hidden = true; };
  canvas.addEventListener("mouseleave", hideTip);
  window.addEventListener("scroll", hideTip);
  canvas.addEventListener("keydown", (event) => {
    const step = (to - from) / 5;
    if (event.key === "ArrowLeft") look(from - step, to - step);
    if (event.key === "ArrowRight") look(from + step, to + step);
    if (event.key === "+") zoom(0.6);
    if (event.key === "-") zoom(1.7);
  });
  byId("zoom-in").onclick = () => zoom(0.5);
  byId("zoom-out").onclick = () => zoom(2);
  byId("zoom-all").onclick = () => look(0, end);

  root.dataset.theme = location.hash === "#dark" || (location.hash !== "#light" && matchMedia("(prefers-color-scheme: dark)").matches) ? "dark" : "light";
  byId("theme").onclick = () => {
    root.dataset.theme = root.dataset.theme === "dark" ? "light" : "dark";
    drawAll();
  };
  window.addEventListener("resize", drawAll);
  drawAll();
})();

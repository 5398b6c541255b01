"use strict";

/*
 * States, events and samples arrive over one stream. Elements are updated in place, to avoid
 * flicker and keep the focus. Strings are inserted as text, never as HTML, because lease names
 * and owners are untrusted input.
 */
(() => {
  const byId = (id) => document.getElementById(id);
  const EVENTS_MAX = 300;
  const SAMPLES_MAX = 121;
  const VALUE_MAX = 80;
  const RESPONSE_MILLIS_MAX = 20000;
  /** `up` sends a state at least twice a second. */
  const SILENCE_MILLIS_MAX = 4000;

  let state = null;
  let stateAt = 0;
  let samples = [];
  let run = null;
  let link = "connecting";
  let stream = null;
  let nextConnect = 0;
  let silence = 0;
  /** The filter that `up` applied to the state. */
  let filter = "";

  /* ---- elements ---- */

  function make(tag, attributes = {}, ...children) {
    const made = document.createElement(tag);
    for (const [key, value] of Object.entries(attributes)) {
      if (key.startsWith("on")) made.addEventListener(key.slice(2), value);
      else made.setAttribute(key, value);
    }
    made.append(...children);
    return made;
  }

  function say(element, text) {
    if (element.textContent !== text) element.textContent = text;
  }

  function mark(element, name, value) {
    if (element.dataset[name] !== value) element.dataset[name] = value;
  }

  function color(node) {
    const index = state ? state.nodes.findIndex((one) => one.id === node) : 0;
    return `var(--n${Math.max(0, index) % 9})`;
  }

  /* ---- actions ---- */

  let hideSaid = 0;

  function tell(text, isBad) {
    byId("said").textContent = isBad ? "" : text;
    byId("failed").textContent = isBad ? text : "";
    clearTimeout(hideSaid);
    hideSaid = setTimeout(() => {
      byId("said").textContent = "";
      byId("failed").textContent = "";
    }, isBad ? 12000 : 6000);
  }

  /** Sends a button's request. The button keeps the focus but ignores clicks until the response. */
  async function send(button, path, body) {
    if (button.getAttribute("aria-disabled") === "true" || button.getAttribute("aria-busy") === "true") return;
    button.setAttribute("aria-busy", "true");
    byId("failed").textContent = "";
    try {
      const response = await fetch(path, {
        method: "POST",
        headers: { "Content-Type": "application/json" },
        body: JSON.stringify(body),
        signal: AbortSignal.timeout(RESPONSE_MILLIS_MAX),
      });
      const answer = await response.json();
      const isBad = !response.ok || answer.isRefusal;
      // A failure that arrived during the request stays, such as that of a waiter on a killed node.
      if (isBad || !byId("failed").textContent) tell(answer.message || "Done.", isBad);
    } catch (failure) {
      tell("No response, so the outcome is unknown. Is `up` still running?", true);
    } finally {
      button.removeAttribute("aria-busy");
    }
  }

  /*
   * The first click changes what the button under the pointer does, or which button that is. So the
   * rest of a double click does nothing, and neither does a key that repeats.
   */
  document.addEventListener("click", (event) => {
    if (event.detail < 2 || !event.target.closest("button")) return;
    event.preventDefault();
    event.stopPropagation();
  }, { capture: true });
  document.addEventListener("keydown", (event) => {
    if (event.repeat && event.key === "Enter") event.preventDefault();
  });

  /** All buttons are disabled while the page is disconnected from `up`. */
  function enable(button, isEnabled) {
    const now = String(!isEnabled || link !== "live");
    if (button.getAttribute("aria-disabled") !== now) button.setAttribute("aria-disabled", now);
  }

  /* ---- nodes ---- */

  const nodes = new Map();

  function nodeCard(id) {
    const figure = (label) => {
      const value = make("dd");
      return { value, whole: make("div", {}, make("dt", {}, label), value) };
    };
    const title = make("h3", { id: "node-" + id }, id);
    const role = make("span", { class: "role" });
    const pill = make("span", { class: "pill" });
    const term = figure("Term");
    const applied = figure("Applied");
    const answers = figure("Latency");
    const pid = make("span");
    const address = make("a", { class: "address", target: "_blank", rel: "noopener" });
    const why = make("p", { class: "why" });
    const act = (word) => (event) => send(event.currentTarget, `nodes/${id}/${word()}`, {});
    const card = { id, role, pill, term, applied, answers, pid, address, why };
    card.life = make("button", { type: "button", onclick: act(() => (card.isDown ? "start" : "kill")) });
    card.pause = make("button", { type: "button", onclick: act(() => (card.isPaused ? "resume" : "pause")) });
    card.cut = make("button", { type: "button", onclick: act(() => (card.isCutOff ? "heal" : "cut")) });
    card.lead = make("button", { type: "button", onclick: (event) => send(event.currentTarget, "transfer", { to: id }) });
    card.whole = make(
      "article",
      { class: "card node", "aria-labelledby": "node-" + id },
      make("header", {}, title, role, pill),
      make("dl", {}, term.whole, applied.whole, answers.whole),
      make("p", { class: "place" }, pid, address),
      why,
      make("div", { class: "buttons", role: "group", "aria-label": "Actions for " + id }, card.life, card.pause, card.cut, card.lead));
    card.whole.style.setProperty("--own", color(id));
    byId("nodes").append(card.whole);
    nodes.set(id, card);
    return card;
  }

  /** Sets the visible label, and a screen reader label that also names the node. */
  function label(button, word, id) {
    say(button, word);
    if (button.getAttribute("aria-label") !== `${word} ${id}`) button.setAttribute("aria-label", `${word} ${id}`);
  }

  function isServing(node) {
    return node.process === "running" && !node.isCutOff && node.isHealthy === true;
  }

  function condition(node) {
    if (node.process === "stopped" || node.process === "unknown") return [node.process, "plain"];
    if (node.process === "down") return ["down", "bad"];
    if (node.process === "paused") return ["paused", "warn"];
    if (node.isCutOff) return ["partitioned", "warn"];
    if (node.isHealthy === null) return ["starting", "wait"];
    return node.isHealthy ? ["serving", "good"] : ["unavailable", "bad"];
  }

  const ROLES = { LEADER: "Leader", FOLLOWER: "Follower", CANDIDATE: "Candidate", LISTENER: "Listener" };

  function showNode(node) {
    const card = nodes.get(node.id) || nodeCard(node.id);
    const [words, kind] = condition(node);
    card.isDown = node.process === "down";
    card.isPaused = node.process === "paused";
    card.isCutOff = node.isCutOff;
    const leads = node.id === state.leader;
    const isOld = node.role === "LEADER" && !leads;
    say(card.role, node.role ? (isOld ? "Former leader" : ROLES[node.role] || node.role) : "");
    mark(card.role, "leads", String(leads));
    mark(card.whole, "state", node.process);
    say(card.pill, words);
    mark(card.pill, "kind", kind);
    say(card.term.value, node.role ? String(node.term) : "–");
    say(card.applied.value, node.role ? node.appliedIndex.toLocaleString("en") : "–");
    say(card.answers.value, node.latencyMillis === null ? "–" : millis(node.latencyMillis));
    say(card.pid, node.pid !== null ? `process ${node.pid}, ` : card.isDown ? "no process, " : "");
    say(card.address, node.http);
    card.address.href = `http://${node.http}/status`;
    say(card.why, node.note);
    card.why.title = node.note;
    label(card.life, card.isDown ? "Start" : "Kill", node.id);
    card.life.classList.toggle("danger", !card.isDown);
    label(card.pause, card.isPaused ? "Resume" : "Pause", node.id);
    label(card.cut, card.isCutOff ? "Heal" : "Partition", node.id);
    label(card.lead, "Make leader", node.id);
    enable(card.life, true);
    enable(card.pause, !card.isDown);
    enable(card.cut, !card.isDown || card.isCutOff);
    enable(card.lead, isServing(node) && !leads);
  }

  function millis(value) {
    return value < 10 ? value.toFixed(1) + " ms" : value < 1000 ? Math.round(value) + " ms" : (value / 1000).toFixed(1) + " s";
  }

  /* ---- leases ---- */

  /** The rows by fencing token. A row shows one grant, so a click on it cannot reach the next. */
  const rows = new Map();

  /** Whether the listed leases are current, as opposed to the last known ones. */
  function isCurrent() {
    return !state.leasesNote && state.nodes.some(isServing);
  }

  const typedFilter = () => byId("filter").value.trim();

  function leaseRow(lease) {
    const row = { lease };
    const grant = { name: lease.name, token: String(lease.fencingToken) };
    row.name = make("bdi", {}, lease.name);
    row.mark = make("small");
    row.dot = make("span", { class: "dot", "aria-hidden": "true" });
    row.holder = make("bdi", {}, lease.holder.owner);
    row.node = make("span");
    const value = [...(lease.value || "")];
    row.value = make("bdi", { class: "value", title: lease.value || "" }, value.slice(0, VALUE_MAX).join("") + (value.length > VALUE_MAX ? "…" : ""));
    row.token = make("td", { class: "number" }, grant.token);
    row.bar = make("i");
    row.seconds = make("span");
    row.waiting = make("span");
    row.who = make("small");
    row.release = make("button", { type: "button", onclick: (event) => send(event.currentTarget, "release", { ...grant, node: lease.holder.node, owner: lease.holder.owner }) }, "Release");
    row.revoke = make("button", { type: "button", class: "danger", onclick: (event) => send(event.currentTarget, "revoke", grant) }, "Revoke");
    row.release.setAttribute("aria-label", "Release " + lease.name);
    row.revoke.setAttribute("aria-label", "Revoke " + lease.name);
    row.whole = make(
      "tr",
      { "data-new": "true" },
      make("th", { scope: "row" }, row.name, row.mark),
      make("td", { class: "holder" }, row.dot, row.holder, row.node, row.value),
      row.token,
      make("td", { class: "time" }, make("div", { class: "left" }, make("div", { class: "track", "aria-hidden": "true" }, row.bar), row.seconds)),
      make("td", { class: "waiting" }, row.waiting, row.who),
      make("td", { class: "row-buttons" }, row.release, row.revoke));
    row.whole.addEventListener("animationend", () => delete row.whole.dataset.new);
    row.whole.style.setProperty("--own", color(lease.holder.node));
    rows.set(lease.fencingToken, row);
    return row;
  }

  function showLease(lease, before) {
    const row = rows.get(lease.fencingToken) || leaseRow(lease);
    row.lease = lease;
    say(row.mark, lease.revoked ? "revoked; its holder may still be working, so it stays held until it is released or its TTL ends" : "");
    const isEarlier = lease.fencingToken <= state.earlierTokens[lease.holder.node];
    say(row.node, ` on ${isEarlier ? "an earlier process of " : ""}${lease.holder.node}`);
    const holder = state.nodes.find((node) => node.id === lease.holder.node);
    enable(row.release, isCurrent() && holder !== undefined && holder.process === "running" && !holder.isCutOff);
    enable(row.revoke, isCurrent() && !lease.revoked);
    const here = state.waiting.filter((one) => one.name === lease.name && !(one.owner === lease.holder.owner && one.node === lease.holder.node));
    say(row.waiting, lease.waiters ? String(lease.waiters) : "–");
    mark(row.whole, "waited", String(lease.waiters > 0));
    say(row.who, lease.waiters ? here.map((one) => `${one.owner} on ${one.node}`).join(", ") : "");
    const next = before ? before.nextSibling : byId("leases").firstChild;
    if (row.whole !== next) byId("leases").insertBefore(row.whole, next);
    return row.whole;
  }

  function showLeases() {
    const { rows: leases, matching, held } = state.leases || { rows: [], matching: 0, held: 0 };
    const tokens = new Set(leases.map((lease) => lease.fencingToken));
    for (const [token, row] of rows) {
      if (tokens.has(token)) continue;
      if (row.whole.contains(document.activeElement)) byId("leases-title").focus();
      row.whole.remove();
      rows.delete(token);
    }
    let before = null;
    for (const lease of leases) if (lease.holder) before = showLease(lease, before);
    byId("no-leases").hidden = held > 0 || !state.leases;
    byId("leases").parentElement.hidden = rows.size === 0;
    const number = (value) => value.toLocaleString("en");
    const total = filter ? `${number(matching)} of ${number(held)} match` : `${number(held)} held`;
    const remarks = [
      ...(matching > leases.length ? [`showing the ${leases.length} newest`] : []),
      ...(link !== "live" && typedFilter() !== filter ? ["the new filter applies when `up` responds"] : []),
    ];
    say(byId("lease-count"), state.leases ? [total, ...remarks].join("; ") : "");
    byId("leases-note").hidden = !state.leasesNote;
    say(byId("leases-note"), state.leases ? state.leasesNote || "" : "The current holders are unknown.");
    // The load generator's leases come and go, which would keep moving its stop button.
    const card = byId("leases-title").closest("section");
    card.style.minHeight = state.isLoaded ? card.offsetHeight + "px" : "";
    countDown();
  }

  /** Counts down from the last read. An elapsed TTL stays at zero until the next update. */
  function countDown() {
    if (!state) return;
    mark(byId("leases"), "old", String(!isCurrent()));
    const age = state.leasesAgeMillis + performance.now() - stateAt;
    for (const row of rows.values()) {
      const left = Math.max(0, row.lease.remainingMillis - age);
      const shown = left < 60000 ? (left / 1000).toFixed(1) + "s" : duration(left - (left % 1000));
      say(row.seconds, isCurrent() ? `${shown} of ${duration(row.lease.ttlMillis)}` : "unknown");
      row.bar.style.transform = `scaleX(${Math.min(1, left / row.lease.ttlMillis).toFixed(3)})`;
      mark(row.whole, "short", String(left < row.lease.ttlMillis / 2));
    }
  }

  function duration(value) {
    const parts = [[Math.floor(value / 3600000), "h"], [Math.floor(value / 60000) % 60, "m"], [Math.floor(value / 1000) % 60, "s"], [value % 1000, "ms"]];
    return parts.filter(([amount]) => amount > 0).map(([amount, unit]) => amount + unit).join("") || "0s";
  }

  /* ---- partitions ---- */

  const tiles = [];

  function partitionTile(number) {
    const owner = make("b");
    const whole = make("li", {}, make("small", {}, String(number)), " ", owner);
    whole.addEventListener("animationend", () => delete whole.dataset.new);
    byId("partitions").append(whole);
    return (tiles[number] = { whole, owner });
  }

  /** A node that cannot renew keeps its partitions until their leases expire. */
  function shareOf(node) {
    const isExpiring = node.process === "down" || node.process === "paused" || node.isCutOff;
    return { label: node.id, kind: isExpiring ? "expiring" : "held", color: color(node.id), count: 0 };
  }

  function paint(element, share) {
    mark(element, "kind", share.kind);
    if (element.style.getPropertyValue("--own") !== share.color) element.style.setProperty("--own", share.color);
  }

  function showPartition(partition, number, share) {
    const tile = tiles[number] || partitionTile(number);
    if (tile.token !== undefined && tile.token !== partition.fencingToken) tile.whole.dataset.new = "true";
    tile.token = partition.fencingToken;
    paint(tile.whole, share);
    say(tile.owner, share.short || share.label);
    const { lease, holder, fencingToken } = partition;
    tile.whole.title = holder ? `${lease}: ${holder.owner} on ${holder.node}, token ${fencingToken}` : `${lease}: unassigned`;
  }

  function showShares(shares) {
    const list = byId("shares");
    while (list.childElementCount > shares.length) list.lastElementChild.remove();
    shares.forEach((share, index) => {
      const item = list.children[index]
        || list.appendChild(make("li", {}, make("span", { class: "dot", "aria-hidden": "true" }), make("span"), make("b"), make("span")));
      const [, name, count, remark] = item.children;
      paint(item, share);
      say(name, share.label + ": ");
      say(count, String(share.count));
      say(remark, share.kind === "expiring" && share.count > 0 ? " until expiry" : "");
    });
  }

  function showPartitions() {
    const partitions = state.leases ? state.leases.partitions : [];
    const workers = new Map(state.nodes.map((node) => [node.id, shareOf(node)]));
    const other = { label: "other", kind: "other", color: "var(--text)", count: 0 };
    const none = { label: "unassigned", short: "none", kind: "none", color: "var(--edge)", count: 0 };
    partitions.forEach((partition, number) => {
      const share = !partition.holder ? none : (partition.isWorker && workers.get(partition.holder.node)) || other;
      share.count++;
      showPartition(partition, number, share);
    });
    tiles.splice(partitions.length).forEach((tile) => tile.whole.remove());
    showShares(state.leases ? [...workers.values(), ...(other.count ? [other] : []), none] : []);
    mark(byId("partitions-card"), "old", String(!isCurrent()));
    say(byId("partitions-hint"), !state.leases ? "The current owners are unknown."
      : !isCurrent() ? "Showing the last known owners."
      : `Each node runs a worker, and the workers share ${partitions.length} partitions. Kill or start a node to see them move.`);
  }

  /* ---- events ---- */

  const KINDS = {
    granted: ["granted", "good"], acquired: ["acquired", "good"], released: ["released", "plain"], expired: ["expired", "bad"],
    "taken-over": ["taken over", "warn"], revoked: ["revoked", "bad"], lost: ["lost", "bad"],
    leader: ["leader", "lead"], "no-leader": ["no leader", "warn"], kill: ["killed", "bad"],
    start: ["started", "good"], pause: ["paused", "warn"], resume: ["resumed", "good"],
    cut: ["partitioned", "warn"], heal: ["healed", "good"], refused: ["refused", "warn"], rejected: ["refused", "warn"], failed: ["failed", "bad"],
    unknown: ["unknown", "warn"], joined: ["joined", "good"], left: ["left", "warn"], unregistered: ["unregistered", "warn"],
  };

  /** The kinds of event that follow the response to an acquire, and whether each is a failure. */
  const PROGRESS = { waiting: false, acquired: false, refused: true, failed: true, unknown: true };

  function eventLine(event) {
    const [words, tone] = KINDS[event.kind] || [event.kind, "plain"];
    const at = new Date(event.atMillis);
    const time = at.toLocaleTimeString("en-GB");
    return make(
      "li",
      { "data-load": event.isLoad },
      make("time", { datetime: at.toISOString(), title: at.toISOString() }, time),
      make("b", { "data-tone": tone }, words),
      make("span", {}, event.text));
  }

  /** The load's events have a limit of their own, so that they displace no others. */
  function addEvents(added, isFirst) {
    byId("events").prepend(...added.map(eventLine).reverse());
    for (const isLoad of [true, false]) eventLines(isLoad).slice(EVENTS_MAX).forEach((line) => line.remove());
    filterEvents();
    if (isFirst) return;
    // The banner has said that such an acquire is pending, so it also reports the outcome.
    for (const event of added) if (event.kind in PROGRESS) tell(event.text + ".", PROGRESS[event.kind]);
    const news = byId("news");
    const shown = added.filter((event) => !event.isLoad || !byId("hide-load").checked);
    for (const event of shown.slice(-5)) news.append(make("p", {}, event.text));
    while (news.childElementCount > 10) news.firstElementChild.remove();
  }

  function eventLines(isLoad) {
    return [...byId("events").querySelectorAll(`[data-load="${isLoad}"]`)];
  }

  function filterEvents() {
    const isHidden = byId("hide-load").checked;
    mark(byId("events"), "hideLoad", String(isHidden));
    byId("no-events").hidden = (isHidden ? eventLines(false).length : byId("events").childElementCount) > 0;
  }

  /* ---- charts ---- */

  const count = (value) => (value >= 100 || Number.isInteger(value) ? String(Math.round(value)) : value.toFixed(1));
  const rate = Charts.chart(byId("rate"), "Rate", 5, count);
  const latency = Charts.chart(byId("latency"), "Quorum latency", 5, millis);
  const DASHES = [null, "6 3", "2 3", "8 3 2 3", "1 2"];

  function drawCharts() {
    rate.draw(samples, [
      { name: "log entries/s", color: "--n0", value: (sample) => sample.entries },
      { name: "lease changes/s", color: "--n3", dash: "6 3", value: (sample) => sample.changes },
    ]);
    if (!state) return;
    latency.draw(samples, state.nodes.map((node, index) => ({
      name: node.id,
      color: `--n${index % 9}`,
      dash: DASHES[index % 5],
      value: (sample) => sample.latencyMillis[node.id],
    })));
  }

  /* ---- reports ---- */

  function showReports() {
    const list = byId("reports");
    const content = JSON.stringify(state.reports);
    if (list.dataset.content === content) return;
    list.dataset.content = content;
    byId("reports-card").hidden = state.reports.length === 0;
    list.replaceChildren(...state.reports.map((report) => {
      const link = make("a", { href: "reports/" + encodeURIComponent(report.name), target: "_blank", rel: "noopener" }, report.name);
      return make("li", {}, link, ` (${new Date(report.atMillis).toLocaleString()})`);
    }));
  }

  /* ---- the stream ---- */

  function showState(next) {
    if (run !== null && run !== next.run) {
      // A new `up` is using the same port, so discard the previous cluster's nodes and leases.
      nodes.clear();
      byId("nodes").replaceChildren();
      rows.clear();
      byId("leases").replaceChildren();
    }
    run = next.run;
    state = next;
    stateAt = performance.now();
    const select = document.forms.acquire.elements.node;
    if (select.length !== state.nodes.length) {
      select.replaceChildren(...state.nodes.map((node) => make("option", { value: node.id }, node.id)));
    }
    state.nodes.forEach(showNode);
    showPartitions();
    showLeases();
    showReports();
    const live = state.nodes.filter(isServing).length;
    say(byId("summary"), LINKS[link].summary || `${live} of ${state.nodes.length} nodes serving · ${state.leader ? state.leader + " is the leader" : "no leader"}`);
    const load = byId("load");
    load.setAttribute("aria-pressed", String(state.isLoaded));
    say(load, state.isLoaded ? "Stop the load" : "Run a small load");
  }

  /** The states of the connection to `up`. Without one, the page knows only `process` of each node. */
  const LINKS = {
    live: { kind: "good" },
    "no response": { kind: "wait", process: "unknown", summary: "No response. Is `up` suspended, or the machine overloaded?" },
    reconnecting: { kind: "wait", process: "unknown", summary: "No response. Is `up` still running?" },
    stopped: { kind: "bad", process: "stopped", summary: "`up` has stopped, and so have its nodes. Start it again to continue." },
    suspended: { kind: "warn", process: "unknown", summary: "Too many pages are open. Click to continue in this one." },
  };

  function showLink(next) {
    link = next;
    enable(byId("load"), true);
    enable(document.querySelector("#acquire button"), true);
    say(byId("link"), link);
    mark(byId("link"), "kind", LINKS[link].kind);
    mark(document.body, "stale", String(link !== "live"));
  }

  /** A suspended `up` leaves the stream open, and continues it later. */
  function expectState() {
    clearTimeout(silence);
    silence = setTimeout(() => disconnect("no response"), SILENCE_MILLIS_MAX);
  }

  /** Shows that the stream has ended or is silent, and forgets what it said about the nodes. */
  function disconnect(next) {
    clearTimeout(silence);
    showLink(next);
    const { process, summary } = LINKS[link];
    say(byId("summary"), summary);
    if (!state) return;
    const unknown = { process, isCutOff: false, pid: null, role: null, isHealthy: null, note: "", latencyMillis: null };
    showState({ ...state, leader: null, leasesNote: "Showing the last known holders.", nodes: state.nodes.map((node) => ({ ...node, ...unknown })) });
  }

  /** `up` serves few streams, so the page that is in use takes over that of the oldest. */
  function resume() {
    if (link === "suspended" && stream.readyState === EventSource.CLOSED) connect();
  }

  /** Replaces the stream, because the server applies the filter. */
  function connect() {
    clearTimeout(nextConnect);
    if (stream) stream.close();
    const wanted = typedFilter();
    stream = new EventSource("stream?" + new URLSearchParams({ filter: wanted }).toString().replaceAll("+", "%20"));
    if (link !== "stopped") expectState();
    let isFirst = true;
    const on = (name, task) =>
      stream.addEventListener(name, (message) => task(JSON.parse(message.data)));
    stream.onopen = () => {
      // A new stream replays all retained events and samples, so clear the old ones.
      isFirst = true;
      samples = [];
      byId("events").replaceChildren();
    };
    stream.onerror = () => {
      if (link !== "stopped") disconnect("reconnecting");
      if (stream.readyState === EventSource.CLOSED) nextConnect = setTimeout(connect, 2000);
    };
    on("end", (reason) => {
      if (reason === "suspended") stream.close();
      disconnect(reason);
    });
    on("happenings", (added) => addEvents(added, isFirst));
    on("samples", (added) => {
      samples = samples.concat(added).slice(-SAMPLES_MAX);
      drawCharts();
    });
    on("state", (next) => {
      expectState();
      showLink("live");
      filter = wanted;
      showState(next);
      if (isFirst) drawCharts();
      isFirst = false;
    });
  }

  document.forms.acquire.addEventListener("submit", (event) => {
    event.preventDefault();
    const { node, name, owner, ttl, wait } = event.target.elements;
    send(event.submitter || event.target.querySelector("button"), "acquire", {
      node: node.value, name: name.value, owner: owner.value, ttl: ttl.value, wait: wait.value,
    });
  });

  /** Each node has its own default owner, until the user enters one. */
  let isOwnerChosen = false;
  document.forms.acquire.elements.owner.addEventListener("input", () => { isOwnerChosen = true; });
  document.forms.acquire.elements.node.addEventListener("change", (event) => {
    if (!isOwnerChosen) document.forms.acquire.elements.owner.value = "abcdefghi"[event.target.selectedIndex];
  });

  byId("load").addEventListener("click", (event) => send(event.currentTarget, "load", { on: !state.isLoaded }));
  byId("filter").addEventListener("input", () => {
    if (state) showLeases();
    clearTimeout(nextConnect);
    nextConnect = setTimeout(connect, 250);
  });
  byId("hide-load").addEventListener("change", filterEvents);
  for (const name of ["focus", "click"]) window.addEventListener(name, resume);
  window.addEventListener("resize", drawCharts);
  setInterval(countDown, 100);

  connect();
})();

// Asks before something is done: what will happen, why it is done and, where a program loses something, the name typed.
import { draw, h } from "./view.js";

/**
 * Opens a dialog.
 *
 * @param plan title; consequences, as a list; fields ({id, label, placeholder}) to be filled in; the text to type, if it
 *     is dangerous; `option`, the label of a checkbox; the words on the button; and `act`, which gets what was typed and
 *     whether the box is checked, and returns what to say then
 */
export function confirm(app, plan) {
  const dialog = document.createElement("dialog");
  dialog.setAttribute("aria-labelledby", "dialog-title");
  document.body.append(dialog);
  const given = {};
  const { me } = app;
  // A response may arrive after its principal has signed out.
  const say = (...message) => app.me?.principal === me.principal && app.say(...message);
  const fields = [...plan.fields ?? [],
    { id: "reason", label: me.principal === undefined ? "Your name and the reason" : "Reason", missing: "Enter a reason. It is recorded in the audit trail." }];
  let complaint = null;
  let busy = false;
  let checked = false;
  /** Whether an attempt has had an unknown outcome. A later refusal says nothing about that attempt. */
  let uncertain = false;

  async function submit(event) {
    event.preventDefault();
    const empty = fields.find((each) => (given[each.id] ?? "").trim() === "");
    if (empty !== undefined) {
      return refuse(empty.id, empty.missing ?? "This field is required.");
    }
    if (plan.type !== undefined && (given.typed ?? "").trim() !== plan.type.trim()) {
      return refuse("typed", "The text does not match. You can copy it from above.");
    }
    busy = true;
    complaint = null;
    show();
    try {
      const done = await plan.act(Object.fromEntries(Object.entries(given).map(([id, text]) => [id, text.trim()])), checked);
      dialog.close();
      say("good", ...done);
    } catch (problem) {
      busy = false;
      const text = problem.definite === false ? `The outcome is unknown: ${problem.message}. It is safe to retry.`
        : uncertain ? `The earlier attempt may have taken effect. This one changed nothing: ${problem.message}.`
          : `Nothing was changed: ${problem.message}.`;
      uncertain ||= problem.definite === false;
      complaint = { at: "", text };
      if (dialog.open) {
        show();
      } else {
        say("bad", text);
      }
    }
  }

  function refuse(at, text) {
    complaint = { at, text };
    show();
    dialog.querySelector(`#${at}`).focus();
  }

  function field({ id, label, placeholder }) {
    const wrong = complaint?.at === id;
    return h("label", { class: "field" }, h("span", null, label),
      h("input", { id, placeholder, autocomplete: "off", spellcheck: "false", autocapitalize: "none", maxlength: 1_000,
        "aria-invalid": wrong ? "true" : null, "aria-describedby": wrong ? "complaint" : null,
        oninput: (event) => { given[id] = event.target.value; } }),
      wrong ? h("span", { class: "complaint", id: "complaint" }, complaint.text) : null);
  }

  function show() {
    draw(dialog, h("form", { onsubmit: submit, novalidate: true },
      h("h2", { id: "dialog-title" }, plan.title),
      h("ul", { class: "consequences" }, plan.consequences.filter(Boolean).map((each) => h("li", null, each)),
        h("li", null, "The audit trail records your principal, address and reason.")),
      plan.option === undefined ? null
        : h("label", { class: "option" }, h("input", { type: "checkbox", id: "option", onchange: (event) => { checked = event.target.checked; } }), " ", plan.option),
      fields.map(field),
      plan.type === undefined ? null : field({ id: "typed", label: ["To confirm, type ", h("code", null, plan.type)] }),
      complaint?.at === "" ? h("div", { role: "alert", class: "notice bad" }, complaint.text) : null,
      h("div", { class: "buttons" },
        h("button", { type: "button", onclick: () => dialog.close() }, "Cancel"),
        h("button", { class: plan.type === undefined ? "solid" : "danger solid", disabled: busy }, busy ? "Working..." : plan.button))));
  }

  dialog.addEventListener("close", () => dialog.remove());
  show();
  dialog.showModal();
  dialog.querySelector(".field input").focus();
}

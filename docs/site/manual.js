// The search takes a leading dash for "without this word" and rejects two, so "--seed" is sent to its worker as "seed".
// It takes every word for a prefix, so an annotation is also sent as a whole word, which then ranks first.
{
  const post = Worker.prototype.postMessage;
  /** @param {{data?: unknown}} message */
  Worker.prototype.postMessage = function (message) {
    const { data } = message;
    const query = typeof data === "string" && data.replace(/(^|\s)--+/g, "$1").replace(/@(\w+)/g, "$1 $1^10");
    post.call(this, query === false ? message : { ...message, data: query });
  };
}

// A narrow screen would squeeze a sentence to a word per line, and CSS cannot select a table by the length of its text.
for (const table of Array.from(document.querySelectorAll("table"))) {
  const titles = Array.from(table.querySelectorAll("th"), (cell) => cell.textContent);
  for (const cell of Array.from(table.querySelectorAll("td"))) {
    cell.dataset.title = titles[cell.cellIndex] ? `${titles[cell.cellIndex]}: ` : "";
    if ((cell.textContent ?? "").split(" ").length > 12) table.dataset.prose = "";
  }
}

// A date, a time or a flag would otherwise break at its dash or space.
for (const element of Array.from(document.querySelectorAll("td, code"))) {
  if (/^([\d,. -]+\w{0,2}|--[\w-]{1,25})$/.test(element.textContent ?? "")) element.setAttribute("data-short", "");
}

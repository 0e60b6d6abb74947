// The search takes a leading dash for "without this word" and rejects two, so "--seed" is sent to its worker as "seed".
{
  const post = Worker.prototype.postMessage;
  /** @param {{data?: unknown}} message */
  Worker.prototype.postMessage = function (message) {
    const { data } = message;
    post.call(this, typeof data === "string" ? { ...message, data: data.replace(/(^|\s)--+/g, "$1") } : message);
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

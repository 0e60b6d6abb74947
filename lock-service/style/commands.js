"use strict";

// Gives each command of a report a button that copies it, and lets it break only between its words.
for (const code of document.querySelectorAll("code.command")) {
  const words = code.textContent.split(" ").flatMap((word, place) => {
    const part = document.createElement("span");
    part.textContent = word;
    return place === 0 ? [part] : [" ", part];
  });
  code.replaceChildren(...words);
  const button = document.createElement("button");
  button.type = "button";
  button.textContent = "Copy";
  button.addEventListener("click", () => {
    getSelection().selectAllChildren(code);
    // The newer interface is refused to pages that come by plain HTTP.
    button.textContent = document.execCommand("copy") ? "Copied" : "Press Ctrl-C";
  });
  code.after(" ", button);
}

// On a phone each row of a wide table becomes a block, in which the cells have the names of their columns.
for (const table of document.querySelectorAll(".wide > table")) {
  table.classList.add("titled");
  table.setAttribute("role", "table");
  const [head, ...rows] = table.rows;
  head.setAttribute("role", "row");
  [...head.cells].forEach((cell) => cell.setAttribute("role", "columnheader"));
  for (const row of rows) {
    row.setAttribute("role", "row");
    [...row.cells].forEach((cell, place) => {
      cell.setAttribute("role", "cell");
      cell.dataset.title = head.cells[place].textContent;
    });
  }
}

// The search takes a leading dash for "without this word" and rejects two, so "--seed" is sent to its worker as "seed".
{
  const post = Worker.prototype.postMessage;
  /** @param {{data?: unknown}} message */
  Worker.prototype.postMessage = function (message) {
    const { data } = message;
    post.call(this, typeof data === "string" ? { ...message, data: data.replace(/(^|\s)--+/g, "$1") } : message);
  };
}

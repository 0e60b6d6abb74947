// The search takes a leading dash for "without this word" and rejects two, so "--seed" is sent to its worker as "seed".
{
  const post = Worker.prototype.postMessage;
  Worker.prototype.postMessage = function (message) {
    const isQuery = typeof message.data === "string";
    post.call(this, isQuery ? { ...message, data: message.data.replace(/(^|\s)--+/g, "$1") } : message);
  };
}

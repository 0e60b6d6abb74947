package io.holdfast.server.gateway.connection;

/** What a gateway counts from its start on. The names are those of the metrics without prefix. */
public enum GatewayCounter {
  CONNECTIONS_OPENED("connections.opened", "Client connections admitted and set up"),
  CONNECTIONS_REFUSED(
      "connections.refused",
      "Client connections refused because of the connection limit or overload"),
  CONNECTIONS_DELAYED(
      "connections.delayed",
      "New connections that waited for more than a second because of overload"),
  HTTP_REQUESTS("http.requests", "HTTP requests received, upgrades to a stream included"),
  HTTP_PROBLEMS("http.problems", "HTTP requests answered with an error"),
  MALFORMED("malformed", "Requests or frames that violated HTTP, WebSocket or the stream protocol"),
  STREAMS_OPENED("streams.opened", "Streams opened, WebSockets included"),
  STREAM_REQUESTS("stream.requests", "Requests received on streams"),
  STREAM_WRITES("stream.writes", "Writes to streams; each may hold many messages"),
  STREAM_MESSAGES("stream.messages", "Responses and events sent on streams"),
  SLOW_CLIENTS(
      "slow.clients", "Clients disconnected because of too much unread or incomplete data"),
  OVERLOADED("overloaded", "Requests refused because of a request limit or overload"),
  UNAUTHORIZED("unauthorized", "Requests without valid credentials"),
  FORBIDDEN("forbidden", "Requests refused for lack of permission"),
  TIMED_OUT("timed.out", "HTTP requests whose body or response timed out"),
  LONG_POLLS("long.polls", "HTTP requests that waited for a lock"),
  EVENT_STREAMS("event.streams", "Event streams opened"),
  WATCHES_REFUSED("watches.refused", "Watches refused because of the limit per connection");

  private final String metricName;
  private final String description;

  GatewayCounter(String metricName, String description) {
    this.metricName = metricName;
    this.description = description;
  }

  /** Lower case, words separated by dots. */
  public String metricName() {
    return metricName;
  }

  public String description() {
    return description;
  }
}

package io.holdfast.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Map;

/** The routes and fields of a peer: as its OpenAPI document lists them, and as it answers. */
final class HttpCalls {
  private final Peer peer;
  private final Facts facts;

  HttpCalls(Peer peer, Facts facts) {
    this.peer = peer;
    this.facts = facts;
  }

  void make() throws Exception {
    openApi();
    long one = peer.openSession();
    long other = peer.openSession();
    otherKinds(one, other);
    periods(one, other);
    owners(peer.openSession(), peer.openSession());
    exclusiveLock(one, other); // After it has forgotten a lock, tokens do not start at 1.
    sessions();
    for (String path :
        new String[] {"/v1/cluster", "/v1/members", "/health/live", "/health/ready"}) {
      add(path, peer.get(path));
    }
    add("unknown route", peer.get("/v1/nothing"));
    add("unknown field", peer.post("/v1/sessions", "{'ttlMillis':5000,'colour':1}"));
    add("value out of range", peer.post("/v1/sessions", "{'ttlMillis':5}"));
  }

  private void openApi() throws Exception {
    JsonNode api = peer.get("/openapi.json").json();
    for (Map.Entry<String, JsonNode> path : api.required("paths").properties()) {
      for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
        JsonNode call = method.getValue();
        if (call.isObject()) {
          String route = "route " + method.getKey() + " " + path.getKey();
          facts.add(route, "operation " + call.path("operationId").asText());
          for (JsonNode parameter : call.path("parameters")) {
            facts.add(route, "parameter " + parameter.path("name").asText());
          }
          fields(route, call.at("/requestBody/content/application~1json/schema"));
        }
      }
    }
    api.at("/components/schemas")
        .properties()
        .forEach(schema -> fields("schema " + schema.getKey(), schema.getValue()));
  }

  private void fields(String subject, JsonNode schema) {
    schema
        .path("properties")
        .fieldNames()
        .forEachRemaining(it -> facts.add(subject, "field " + it));
  }

  private void exclusiveLock(long one, long other) throws Exception {
    add("acquire", peer.on("a", "acquire", one, "'requestId':'1','mode':'exclusive'"));
    add("acquire, busy", peer.on("a", "acquire", other, ""));
    add("acquire, queued", peer.on("a", "acquire", other, "'requestId':'w','waitMillis':-1"));
    add("acquire, id reused", peer.on("b", "acquire", one, "'requestId':'1'"));
    add("publish", peer.on("a", "publish", one, "'token':1,'value':'v'"));
    add("read", peer.get("/v1/locks/a"));
    add("list", peer.get("/v1/locks?prefix=a&max=5"));
    add("check", peer.post("/v1/locks/a/check", "{'token':1}"));
    add("forget, in use", peer.delete("/v1/locks/a"));
    add("cancel", peer.on("a", "cancel", other, "'requestId':'w'"));
    add("release, not the holder", peer.on("a", "release", other, "'token':1"));
    add("release", peer.on("a", "release", one, "'token':1"));
    add("forget", peer.delete("/v1/locks/a"));
  }

  private void otherKinds(long one, long other) throws Exception {
    add("acquire, shared", peer.on("r", "acquire", one, "'mode':'shared'"));
    add("semaphore", peer.on("s", "acquire", one, "'mode':'semaphore','limit':3,'permits':2"));
    add("semaphore, read", peer.get("/v1/locks/s"));
    add("semaphore, other limit", peer.on("s", "acquire", other, "'mode':'semaphore','limit':4"));
    add("semaphore, other kind", peer.on("s", "acquire", other, ""));
    add("acquire-all", peer.post("/v1/acquire-all", "{'session':" + one + ",'locks':['x','y']}"));
    add("force-release", peer.post("/v1/locks/x/force-release", "{'requestId':'f'}"));
    add("acquire, new session", peer.post("/v1/locks/n/acquire", "{'ttlMillis':600000}"));
  }

  private void periods(long one, long other) throws Exception {
    String period = "'period':'2026-06-02T01:00:00Z'";
    add("period", peer.on("job", "acquire", one, period));
    add("period, running", peer.on("job", "acquire", other, period));
    add("period, release", peer.on("job", "release", one, "'token':1,'outcome':'succeeded'"));
    add("period, done", peer.on("job", "acquire", other, period));
    add("list jobs", peer.get("/v1/jobs"));
  }

  private void owners(long one, long other) throws Exception {
    peer.on("o", "acquire", one, "");
    peer.on("p", "acquire", other, "");
    addStatus("holder asks again", peer.on("o", "acquire", one, ""));
    String waits = "'requestId':'cycle','waitMillis':-1";
    peer.on("p", "acquire", one, waits);
    addStatus("cycle of owners", peer.on("o", "acquire", other, waits));
    addStatus("release as another owner", peer.on("o", "release", one, "'token':1,'owner':'x'"));
  }

  private void sessions() throws Exception {
    String session = "/v1/sessions/" + peer.openSession();
    add("open session", peer.post("/v1/sessions", "{'ttlMillis':600000,'nonce':'n'}"));
    add("keep-alive", peer.post(session + "/keepalive", "{}"));
    add("list sessions", peer.get("/v1/sessions"));
    add("close session", peer.delete(session));
    add("keep-alive, ended", peer.post(session + "/keepalive", "{}"));
  }

  private void add(String call, Peer.Answer answer) throws IOException {
    addStatus(call, answer);
    facts.addShape("http " + call, answer.json());
  }

  private void addStatus(String call, Peer.Answer answer) {
    facts.add("http " + call, "status " + answer.status());
  }
}

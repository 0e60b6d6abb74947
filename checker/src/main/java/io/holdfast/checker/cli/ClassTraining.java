package io.holdfast.checker.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Checks a small history of each common kind. {@code holdfast prepare} starts it to learn which
 * classes belong in the class archive, from which every later start maps them.
 */
final class ClassTraining {
  /** Each is invalid, so that it is also explained. */
  static final List<String> HISTORIES =
      List.of(
          """
          INFO  jepsen.util - 0\t:invoke\t:write\t1
          INFO  jepsen.util - 1\t:invoke\t:cas\t[1 2]
          INFO  jepsen.util - 2\t:invoke\t:write\t3
          INFO  jepsen.util - 3\t:invoke\t:cas\t[4 1]
          INFO  jepsen.util - 4\t:invoke\t:read\tnil
          INFO  jepsen.util - 4\t:fail\t:read\t:timed-out
          INFO  jepsen.util - :nemesis\t:info\t:start\tnil
          INFO  jepsen.util - 0\t:ok\t:write\t1
          INFO  jepsen.util - 1\t:ok\t:cas\t[1 2]
          INFO  jepsen.util - 2\t:info\t:write\t:timed-out
          INFO  jepsen.util - 3\t:fail\t:cas\t[4 1]
          INFO  jepsen.util - 3\t:invoke\t:cas\t[2 4]
          INFO  jepsen.util - 3\t:info\t:cas\t:timed-out
          INFO  jepsen.util - 0\t:invoke\t:read\tnil
          INFO  jepsen.util - 0\t:ok\t:read\t1
          """,
          """
          INFO  jepsen.util - 0\t:invoke\t:write\t1
          INFO  jepsen.util - 0\t:ok\t:write\t1
          INFO  jepsen.util - 1\t:invoke\t:write\t2
          INFO  jepsen.util - 1\t:info\t:write\t:timed-out
          INFO  jepsen.util - 2\t:invoke\t:write\t2
          INFO  jepsen.util - 2\t:info\t:write\t:timed-out
          INFO  jepsen.util - 0\t:invoke\t:cas\t[1 3]
          INFO  jepsen.util - 0\t:fail\t:cas\t[1 3]
          INFO  jepsen.util - 0\t:invoke\t:read\tnil
          INFO  jepsen.util - 0\t:ok\t:read\t1
          """,
          """
          {:process 0, :type :invoke, :f :write, :value [1 5], :time 1}
          {:process 1, :type :invoke, :f :read, :value [2 nil], :time 2}
          {:process 0, :type :ok, :f :write, :value [1 5], :time 3}
          {:process 1, :type :ok, :f :read, :value [2 nil], :time 4}
          {:process 1, :type :invoke, :f :read, :value [1 nil], :time 5}
          {:process 1, :type :ok, :f :read, :value [1 6], :time 6}
          """,
          """
          {"process":0,"type":"invoke","f":"acquire","key":"a","value":null,"time":1}
          {"process":0,"type":"ok","f":"acquire","key":"a","value":{"token":1},"time":2}
          {"process":1,"type":"invoke","f":"tryAcquire","key":"a","value":null,"time":3}
          {"process":1,"type":"ok","f":"tryAcquire","key":"a","value":{"token":2},"time":4}
          {"process":0,"type":"invoke","f":"release","key":"a","value":{"token":1},"time":5}
          {"process":0,"type":"ok","f":"release","key":"a","value":null,"time":6}
          """,
          """
          client,op,key,input,output,call_ms,return_ms
          0,put,a,x,ok,1,4
          1,append,a,y,ok,2,5
          2,get,b,,,2,3
          0,get,a,,y,6,7
          """,
          """
          {"client":0,"op":"enqueue","input":1,"call":1,"return":3}
          {"client":1,"op":"dequeue","output":2,"call":2,"return":4}
          """);

  private ClassTraining() {}

  public static void main(String[] arguments) throws IOException {
    Path file = Files.createTempFile("holdfast-check", ".history");
    Path report = Files.createTempFile("holdfast-check", ".html");
    try {
      for (String history : HISTORIES) {
        String name = Files.writeString(file, history).toString();
        check(name, name);
        check("--json", "--time-limit", "60s", "--report", report.toString(), name);
      }
    } finally {
      Files.delete(file);
      Files.delete(report);
    }
    System.exit(0); // As the command does; that loads classes too.
  }

  private static void check(String... words) {
    new CheckCommand(System.in, System.out, System.err).run(words);
  }
}

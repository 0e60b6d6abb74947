package io.holdfast.server.fuzz;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.FencingToken;
import io.holdfast.api.Frames;
import io.holdfast.api.Limits;
import io.holdfast.api.Op;
import io.holdfast.api.ProtocolCodec;
import io.holdfast.api.ProtocolException;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.codec.CommandCodec;
import io.holdfast.locks.codec.UnknownVersionException;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.LockName;
import io.holdfast.locks.command.LockValue;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.message.CodecException;
import io.holdfast.raft.message.FrameCodec;
import io.holdfast.raft.message.MessageCodec;
import io.holdfast.raft.message.Sender;
import io.holdfast.raft.spi.StateMachine;
import io.holdfast.server.storage.LogBytes;
import io.holdfast.server.transport.MessageSamples;
import io.holdfast.service.backup.BackupException;
import io.holdfast.service.backup.BackupFormat;
import io.holdfast.service.backup.BackupHeader;
import io.holdfast.service.backup.BackupReader;
import io.holdfast.service.forward.ForwardedBytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * What takes bytes from outside the process, each behind one method. Whatever the bytes are, it
 * returns or refuses them with the exception that its callers expect; any other is a fault.
 */
enum FuzzTarget implements FuzzSubject {
  /** The stream of a client: frames, and the JSON in them. */
  CLIENT_STREAM {
    @Override
    void read(byte[] bytes) {
      new Frames()
          .feed(
              bytes,
              0,
              bytes.length,
              (frame, offset, length) ->
                  ProtocolCodec.decodeRequests(frame, offset, length, IGNORED));
    }

    @Override
    public List<byte[]> samples() {
      String acquire = "{\"id\":2,\"op\":\"acquire\",\"session\":7,\"requestId\":1,\"lock\":\"a\"}";
      return List.of(frame(acquire), frame("[" + acquire + "," + acquire + "]"));
    }
  },
  /** The body of an HTTP request; the first byte says of which. */
  CLIENT_BODY {
    @Override
    void read(byte[] bytes) {
      if (bytes.length > 0) {
        Op op = Op.values()[(bytes[0] & 0xff) % Op.values().length];
        byte[] body = java.util.Arrays.copyOfRange(bytes, 1, bytes.length);
        ProtocolCodec.decodeBody(op, body, Map.of());
      }
    }

    @Override
    public List<byte[]> samples() {
      return List.of(
          body(Op.OPEN_SESSION, "{\"nonce\":\"n\",\"ttlMillis\":10000,\"owner\":\"job\"}"),
          body(
              Op.ACQUIRE, "{\"session\":7,\"requestId\":\"r\",\"lock\":\"a\",\"mode\":\"shared\"}"),
          body(Op.ACQUIRE_ALL, "{\"session\":7,\"requestId\":1,\"locks\":[{\"lock\":\"a\"}]}"),
          body(Op.WATCH, "{\"prefix\":\"a/\",\"from\":7}"));
    }
  },
  /** What arrives at the peer port. */
  PEER_FRAMES {
    @Override
    void read(byte[] bytes) {
      FRAMES.decode(bytes, 0, bytes.length);
    }

    @Override
    public List<byte[]> samples() {
      return MessageSamples.small().stream()
          .map(
              message ->
                  FRAMES.encode(
                      new Sender(new PeerId(2), Limits.FEATURE_LEVEL, 0, 0),
                      List.of(new PeerId(1)),
                      message))
          .toList();
    }
  },
  /** What stands in a frame of the peer port whose checksum is right. */
  PEER_MESSAGES {
    @Override
    void read(byte[] bytes) {
      MessageCodec.decode(bytes);
    }

    @Override
    public List<byte[]> samples() {
      return MessageSamples.small().stream().map(MessageCodec::encode).toList();
    }
  },
  /** Requests of clients that another peer sends on. */
  FORWARDED {
    @Override
    void read(byte[] bytes) {
      ForwardedBytes.decode(bytes);
    }

    @Override
    public List<byte[]> samples() {
      return ForwardedBytes.samples();
    }
  },
  /** Commands of the log, each after a byte with its length. A fault here ends every peer. */
  COMMANDS {
    @Override
    void read(byte[] bytes) {
      LockStateMachine machine = new LockStateMachine();
      int at = 0;
      for (long index = 1; at < bytes.length; index++) {
        int length = Math.min(bytes[at] & 0xff, bytes.length - at - 1);
        byte[] command = java.util.Arrays.copyOfRange(bytes, at + 1, at + 1 + length);
        machine.apply(new EntryId(1, index), command);
        machine.drainEvents();
        at += 1 + length;
      }
      machine.checkInvariants();
    }

    @Override
    public List<byte[]> samples() {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      for (Command command : history()) {
        byte[] encoded = CommandCodec.encode(command);
        bytes.write(encoded.length);
        bytes.writeBytes(encoded);
      }
      return List.of(bytes.toByteArray());
    }
  },
  /** A snapshot from another peer or from the disk. */
  SNAPSHOTS {
    @Override
    void read(byte[] bytes) {
      StateMachine.Restore restore = new LockStateMachine().beginRestore();
      restore.accept(bytes);
      restore.finish();
    }

    @Override
    public List<byte[]> samples() {
      return List.of(snapshot());
    }
  },
  /** Records of the log on disk. */
  LOG_RECORDS {
    @Override
    void read(byte[] bytes) {
      LogBytes.decode(bytes);
    }

    @Override
    public List<byte[]> samples() {
      return List.of(LogBytes.sample());
    }
  },
  /** The file of a backup. */
  BACKUPS {
    @Override
    void read(byte[] bytes) throws BackupException {
      BackupReader.read(Path.of("fuzz"), new ByteArrayInputStream(bytes));
    }

    @Override
    public List<byte[]> samples() {
      BackupFormat.Writer writer = new BackupFormat.Writer();
      Configuration members =
          Configuration.ofVoters(List.of(new Member(new PeerId(1), "a:1", "a:2")));
      ByteArrayOutputStream backup = new ByteArrayOutputStream();
      backup.writeBytes(writer.begin(new BackupHeader("fuzz", new EntryId(1, 5), members)));
      backup.writeBytes(writer.piece(snapshot()));
      backup.writeBytes(writer.end());
      return List.of(backup.toByteArray());
    }
  };

  private static final FrameCodec FRAMES = new FrameCodec("fuzz", new PeerId(1), 7);

  private static final ProtocolCodec.RequestSink IGNORED =
      new ProtocolCodec.RequestSink() {
        @Override
        public void request(long id, Request request) {}

        @Override
        public void rejected(long id, Reply.Failed failure) {}
      };

  abstract void read(byte[] bytes) throws Exception;

  @Override
  public void run(byte[] bytes) {
    try {
      read(bytes);
    } catch (ProtocolException
        | CodecException
        | IllegalArgumentException
        | BackupException refused) {
      // As its callers expect.
    } catch (UnknownVersionException stop) {
      // A peer stops at a command or a snapshot of a newer version; nothing else may raise this.
      if (this != COMMANDS && this != SNAPSHOTS) {
        throw stop;
      }
    } catch (RuntimeException fault) {
      throw fault;
    } catch (Exception fault) {
      throw new IllegalStateException(fault);
    }
  }

  private static io.holdfast.locks.command.Request request(long sequence) {
    return new io.holdfast.locks.command.Request(1, RequestId.of(sequence), 0);
  }

  /** One session holds a lock with a value, and waits for it once more; another one has ended. */
  private static List<Command> history() {
    LockName lock = LockName.of("a");
    return List.of(
        new Command.OpenSession("n", 10_000, "job", "billing", ""),
        new Command.Acquire(request(1), lock, "main", AcquireMode.exclusive(), 0),
        new Command.Publish(
            request(2), lock, "main", new FencingToken(1), LockValue.of(new byte[] {1, 2})),
        new Command.Acquire(request(3), lock, "other", AcquireMode.exclusive(), 1_000),
        new Command.Acquire(request(4), LockName.of("b"), "main", AcquireMode.shared(), 0),
        new Command.Release(
            request(5), LockName.of("b"), "main", new FencingToken(1), 0, null, null, false, false),
        new Command.OpenSession("m", 10_000, "", "", ""),
        new Command.CloseSession(7));
  }

  private static byte[] snapshot() {
    LockStateMachine machine = new LockStateMachine();
    List<Command> history = history();
    for (int i = 0; i < history.size(); i++) {
      machine.apply(new EntryId(1, i + 1L), CommandCodec.encode(history.get(i)));
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (StateMachine.SnapshotView view = machine.beginSnapshot()) {
      for (byte[] next = view.nextChunk(4_096); next != null; next = view.nextChunk(4_096)) {
        bytes.writeBytes(next);
      }
    }
    return bytes.toByteArray();
  }

  private static byte[] body(Op op, String json) {
    return utf8((char) op.ordinal() + json);
  }

  private static byte[] frame(String json) {
    byte[] body = utf8(json);
    return java.nio.ByteBuffer.allocate(4 + body.length).putInt(body.length).put(body).array();
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}

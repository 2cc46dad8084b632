package dev.handover.replication.register.internal;

import dev.handover.NodeId;
import dev.handover.replication.register.internal.RegisterMessage.Announced;
import dev.handover.replication.register.internal.RegisterMessage.Ask;
import dev.handover.replication.register.internal.RegisterMessage.Done;
import dev.handover.replication.register.internal.RegisterMessage.Fetch;
import dev.handover.replication.register.internal.RegisterMessage.Has;
import dev.handover.replication.register.internal.RegisterMessage.Here;
import dev.handover.replication.register.internal.RegisterMessage.Late;
import dev.handover.replication.register.internal.RegisterMessage.Named;
import dev.handover.replication.register.internal.RegisterMessage.No;
import dev.handover.replication.register.internal.RegisterMessage.Part;
import dev.handover.replication.register.internal.RegisterMessage.Seen;
import dev.handover.replication.register.internal.RegisterMessage.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of messages and of records in a voter's file. Numbers have the order of the network; texts, lists and
 * values have their length before them.
 */
public final class RegisterCodec {
    private static final int ASK = 1;
    private static final int WRITE = 2;
    private static final int HAS = 3;
    private static final int DONE = 4;
    private static final int NO = 5;
    private static final int HERE = 6;
    private static final int SEEN = 7;
    private static final int FETCH = 8;
    private static final int PART = 9;
    private static final int LATE = 10;
    private static final int NAMES = 11;
    private static final int NAMES_ARE = 12;
    private static final int CHANGED = 13;
    private static final int ANNOUNCED = 14;
    private static final int MEMBERS = 15;
    private static final int ASK_TIME = 16;
    private static final int TIME_IS = 17;

    private static final int SAVED = 1;
    private static final int JOINED = 2;
    private static final int CLOSED = 3;
    private static final int STARTED = 4;
    private static final int SEEN_START = 5;
    private static final int LIMIT = 6;

    /** Bytes of the smallest register with its name. */
    private static final int NAMED_BYTES = 4 + 32 + 16 + 8 + 4 + 1;

    private RegisterCodec() {}

    /** Returns a message as bytes. */
    public static byte[] encode(RegisterMessage message) {
        ByteWriter out = new ByteWriter();
        if (message instanceof Ask ask) {
            out.u8(ASK).i64(ask.id()).uuid(ask.store()).i64(ask.list()).text(ask.name());
            write(ask.ballot(), out);
        } else if (message instanceof Write write) {
            out.u8(WRITE).i64(write.id()).uuid(write.store()).i64(write.list()).text(write.name());
            write(write.register(), out);
        } else if (message instanceof Has has) {
            out.u8(HAS).i64(has.id());
            write(has.register(), out);
        } else if (message instanceof Done done) {
            out.u8(DONE).i64(done.id());
        } else if (message instanceof No no) {
            out.u8(NO).i64(no.id()).i64(no.counter());
        } else if (message instanceof Here here) {
            out.u8(HERE)
                    .uuid(here.voter())
                    .i64(here.boot())
                    .uuid(here.process())
                    .text(here.setting())
                    .bool(here.fresh())
                    .bytes(here.list() == null ? new byte[0] : here.list().toBytes())
                    .bool(here.votes())
                    .i64(here.counter())
                    .i64(here.digest());
        } else if (message instanceof Seen seen) {
            out.u8(SEEN).uuid(seen.voter()).i64(seen.boot()).bool(seen.known());
        } else if (message instanceof Fetch fetch) {
            out.u8(FETCH).uuid(fetch.store()).i64(fetch.list()).text(fetch.after());
        } else if (message instanceof Part part) {
            out.u8(PART)
                    .uuid(part.store())
                    .i64(part.list())
                    .bool(part.votes())
                    .text(part.after())
                    .bool(part.last());
            write(part.registers(), out);
        } else if (message instanceof Late late) {
            out.u8(LATE).uuid(late.store()).i64(late.list());
            write(late.registers(), out);
        } else if (message instanceof RegisterMessage.Names names) {
            out.u8(NAMES).i64(names.id()).uuid(names.store()).i64(names.list()).text(names.prefix());
        } else if (message instanceof RegisterMessage.NamesAre names) {
            out.u8(NAMES_ARE).i64(names.id());
            writeNames(names.names(), out);
        } else {
            writeNews(message, out);
        }
        return out.toBytes();
    }

    /** Writes a message that is neither about the content of registers nor about the list of voters. */
    private static void writeNews(RegisterMessage message, ByteWriter out) {
        if (message instanceof RegisterMessage.Changed changed) {
            out.u8(CHANGED);
            writeNames(changed.names(), out);
        } else if (message instanceof Announced announced) {
            out.u8(ANNOUNCED);
            write(announced, out);
        } else if (message instanceof RegisterMessage.AskTime ask) {
            out.u8(ASK_TIME).i64(ask.id());
        } else if (message instanceof RegisterMessage.TimeIs time) {
            out.u8(TIME_IS).i64(time.id()).i64(time.millis());
        } else if (message instanceof RegisterMessage.Members members) {
            out.u8(MEMBERS).i32(members.members().size());
            for (Announced member : members.members()) {
                write(member, out);
            }
        }
    }

    /**
     * Reads a message.
     *
     * @throws IllegalArgumentException if it is none; the message names the field
     */
    public static RegisterMessage decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        int kind = in.u8("kind");
        RegisterMessage message =
                switch (kind) {
                    case ASK -> new Ask(in.i64("id"), in.uuid("store"), in.i64("list"), in.text("name"), ballot(in));
                    case WRITE ->
                        new Write(in.i64("id"), in.uuid("store"), in.i64("list"), in.text("name"), register(in));
                    case HAS -> new Has(in.i64("id"), register(in));
                    case DONE -> new Done(in.i64("id"));
                    case NO -> new No(in.i64("id"), in.i64("counter"));
                    case HERE -> here(in);
                    case SEEN -> new Seen(in.uuid("voter"), in.i64("boot"), in.bool("known"));
                    case FETCH -> new Fetch(in.uuid("store"), in.i64("list"), in.text("after"));
                    case PART -> part(in);
                    case LATE -> new Late(in.uuid("store"), in.i64("list"), registers(in));
                    case NAMES ->
                        new RegisterMessage.Names(in.i64("id"), in.uuid("store"), in.i64("list"), in.text("prefix"));
                    case NAMES_ARE -> new RegisterMessage.NamesAre(in.i64("id"), names(in));
                    case CHANGED -> new RegisterMessage.Changed(names(in));
                    case ANNOUNCED -> announced(in);
                    case MEMBERS -> members(in);
                    case ASK_TIME -> new RegisterMessage.AskTime(in.i64("id"));
                    case TIME_IS -> new RegisterMessage.TimeIs(in.i64("id"), in.i64("millis"));
                    default -> throw new IllegalArgumentException("there is no message of kind " + kind);
                };
        in.end();
        return message;
    }

    private static Here here(ByteReader in) {
        return new Here(
                in.uuid("voter"),
                in.i64("boot"),
                in.uuid("process"),
                in.text("setting"),
                in.bool("fresh"),
                list(in.bytes("list")),
                in.bool("votes"),
                in.i64("counter"),
                in.i64("digest"));
    }

    private static Part part(ByteReader in) {
        UUID store = in.uuid("store");
        long list = in.i64("list");
        boolean votes = in.bool("votes");
        String after = in.text("after");
        boolean last = in.bool("last");
        return new Part(store, list, votes, after, registers(in), last);
    }

    private static void writeNames(List<String> names, ByteWriter out) {
        out.i32(names.size());
        names.forEach(out::text);
    }

    private static List<String> names(ByteReader in) {
        int count = in.count("names", 4);
        List<String> all = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            all.add(in.text("name"));
        }
        return all;
    }

    private static void write(Announced announced, ByteWriter out) {
        out.text(announced.node().value()).i64(announced.number()).bytes(announced.member());
    }

    private static Announced announced(ByteReader in) {
        return new Announced(NodeId.of(in.text("node")), in.i64("number"), in.bytes("member"));
    }

    private static RegisterMessage.Members members(ByteReader in) {
        int count = in.count("members", 4 + 8 + 4);
        List<Announced> all = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            all.add(announced(in));
        }
        return new RegisterMessage.Members(all);
    }

    private static @Nullable VoterList list(byte[] bytes) {
        return bytes.length == 0 ? null : VoterList.of(bytes);
    }

    /** Returns a record of a voter's file as bytes. */
    public static byte[] encode(VoterRecord record) {
        ByteWriter out = new ByteWriter();
        if (record instanceof VoterRecord.Saved saved) {
            out.u8(SAVED).text(saved.name());
            write(saved.register(), out);
        } else if (record instanceof VoterRecord.Joined joined) {
            out.u8(JOINED).bytes(joined.list().toBytes());
        } else if (record instanceof VoterRecord.Closed closed) {
            out.u8(CLOSED).bytes(closed.next().toBytes());
        } else if (record instanceof VoterRecord.Started started) {
            out.u8(STARTED).i64(started.boot());
        } else if (record instanceof VoterRecord.Seen seen) {
            out.u8(SEEN_START).uuid(seen.voter()).i64(seen.boot()).uuid(seen.process());
        } else if (record instanceof VoterRecord.Limit limit) {
            out.u8(LIMIT).i64(limit.counter());
        }
        return out.toBytes();
    }

    /**
     * Reads a record of a voter's file.
     *
     * @throws IllegalArgumentException if it is none; the message names the field
     */
    public static VoterRecord decodeRecord(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        int kind = in.u8("kind");
        VoterRecord record =
                switch (kind) {
                    case SAVED -> new VoterRecord.Saved(in.text("name"), register(in));
                    case JOINED -> new VoterRecord.Joined(VoterList.of(in.bytes("list")));
                    case CLOSED -> new VoterRecord.Closed(VoterList.of(in.bytes("list")));
                    case STARTED -> new VoterRecord.Started(in.i64("boot"));
                    case SEEN_START -> new VoterRecord.Seen(in.uuid("voter"), in.i64("boot"), in.uuid("process"));
                    case LIMIT -> new VoterRecord.Limit(in.i64("counter"));
                    default -> throw new IllegalArgumentException("there is no record of kind " + kind);
                };
        in.end();
        return record;
    }

    private static void write(Ballot ballot, ByteWriter out) {
        out.i64(ballot.list()).i64(ballot.counter()).uuid(ballot.process());
    }

    private static Ballot ballot(ByteReader in) {
        return new Ballot(in.i64("ballot.list"), in.i64("ballot.counter"), in.uuid("ballot.process"));
    }

    private static void write(Register register, ByteWriter out) {
        write(register.ballot(), out);
        byte[] content = register.content();
        out.uuid(register.process())
                .i64(register.change())
                .i32(register.version())
                .bool(content != null);
        if (content != null) {
            out.bytes(content);
        }
    }

    private static Register register(ByteReader in) {
        Ballot ballot = ballot(in);
        return new Register(
                ballot,
                in.uuid("process"),
                in.i64("change"),
                in.i32("version"),
                in.bool("present") ? in.bytes("content") : null);
    }

    private static void write(List<Named> registers, ByteWriter out) {
        out.i32(registers.size());
        for (Named one : registers) {
            out.text(one.name());
            write(one.register(), out);
        }
    }

    private static List<Named> registers(ByteReader in) {
        int count = in.count("registers", NAMED_BYTES);
        List<Named> all = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            all.add(new Named(in.text("name"), register(in)));
        }
        return all;
    }
}

package dev.handover.spring.cache;

import java.io.Serializable;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.springframework.cache.interceptor.SimpleKey;

/** Keys with many styles of {@code equals}. Each is made from two small numbers. */
final class KeyStyles {
    /** These can be cached. */
    static final List<BiFunction<Integer, Integer, Object>> STORABLE = List.of(
            (a, b) -> new Account(a),
            Pair::new,
            Entity::new,
            (a, b) -> new Lombok(a),
            LombokChild::new,
            (a, b) -> new Kotlin(a, DayOfWeek.of(1 + b)),
            (a, b) -> new SimpleKey("page", new Pair(a, b)),
            (a, b) -> Set.of(new Entity(a, b)),
            (a, b) -> List.of(a),
            (a, b) -> new Prehashed(a, (int) ProcessHandle.current().pid()),
            Plain::new);

    static final List<BiFunction<Integer, Integer, Object>> ALL = Stream.concat(
                    STORABLE.stream(),
                    Stream.<BiFunction<Integer, Integer, Object>>of(
                            (a, b) -> new Object(),
                            (a, b) -> new int[] {a},
                            (a, b) -> new Token(1 + a),
                            (a, b) -> new Proxy(a),
                            TenantList::new))
            .toList();

    private KeyStyles() {}

    record Plain(int a, int b) {}

    /** Has no order. Its method has the same modifiers as the compiler's. */
    record Pair(int a, int b) implements Serializable {
        @Override
        public final boolean equals(Object other) {
            return other instanceof Pair that && (a == that.a && b == that.b || a == that.b && b == that.a);
        }

        @Override
        public int hashCode() {
            return a + b;
        }
    }

    /** Equals an entity, and cannot be stored. */
    static final class Proxy extends Entity {
        private static final long serialVersionUID = 1;

        @SuppressWarnings("serial")
        final Object connection = new Object();

        Proxy(int id) {
            super(id, 0);
        }
    }

    /** Keeps its result in a variable. */
    static final class Account implements Serializable {
        private static final long serialVersionUID = 1;
        final int number;

        Account(int number) {
            this.number = number;
        }

        @Override
        public boolean equals(Object other) {
            if (this == other) {
                return true;
            }
            boolean same = false;
            if (other instanceof Account that) {
                same = number == that.number;
            }
            return same;
        }

        @Override
        public int hashCode() {
            return number;
        }
    }

    /** Compares only its id. Its hash code differs between processes. */
    static class Entity implements Serializable {
        private static final long serialVersionUID = 1;
        int id;
        final int version;

        Entity(int id, int version) {
            this.id = id;
            this.version = version;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Entity that && id == that.id;
        }

        @Override
        public int hashCode() {
            return Entity.class.hashCode();
        }
    }

    /** In the style that Lombok generates. */
    static class Lombok implements Serializable {
        private static final long serialVersionUID = 1;
        final int id;

        Lombok(int id) {
            this.id = id;
        }

        boolean canEqual(Object other) {
            return other instanceof Lombok;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Lombok that && that.canEqual(this) && id == that.id;
        }

        @Override
        public int hashCode() {
            return 59 + id;
        }
    }

    /** A subclass with a further field. */
    static final class LombokChild extends Lombok {
        private static final long serialVersionUID = 1;
        final int part;

        LombokChild(int id, int part) {
            super(id);
            this.part = part;
        }

        @Override
        boolean canEqual(Object other) {
            return other instanceof LombokChild;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof LombokChild that && super.equals(other) && part == that.part;
        }

        @Override
        public int hashCode() {
            return super.hashCode();
        }
    }

    /** In the style of a data class. The hash code of an enum differs between processes. */
    static final class Kotlin implements Serializable {
        private static final long serialVersionUID = 1;
        final int id;
        final DayOfWeek day;

        Kotlin(int id, DayOfWeek day) {
            this.id = id;
            this.day = day;
        }

        @Override
        public boolean equals(Object other) {
            return this == other || other instanceof Kotlin that && id == that.id && day == that.day;
        }

        @Override
        public int hashCode() {
            return 31 * id + day.hashCode();
        }
    }

    /** Stores the hash code that it had in the process that created it. */
    static final class Prehashed implements Serializable {
        private static final long serialVersionUID = 1;
        final int id;
        final int hash;

        Prehashed(int id, int process) {
            this.id = id;
            hash = 31 * id + process;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Prehashed that && id == that.id;
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }

    /** Stores a part of its hash code. */
    record Salted(int id, long salt) implements Serializable {
        @Override
        public boolean equals(Object other) {
            return other instanceof Salted that && id == that.id;
        }

        @Override
        public int hashCode() {
            return id + (int) salt;
        }
    }

    /** Compares what is not stored. */
    static final class Token implements Serializable {
        private static final long serialVersionUID = 1;
        final transient int secret;

        Token(int secret) {
            this.secret = secret;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Token that && secret == that.secret;
        }

        @Override
        public int hashCode() {
            return 1;
        }
    }

    /** A list that compares more than its elements. */
    static final class TenantList extends ArrayList<Integer> {
        private static final long serialVersionUID = 1;
        final int tenant;

        TenantList(int id, int tenant) {
            super(List.of(id));
            this.tenant = tenant;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof TenantList that && tenant == that.tenant && super.equals(other);
        }

        @Override
        public int hashCode() {
            return -1 - tenant;
        }
    }
}

package dev.handover;

import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds code that uses clocks, threads, waits or random numbers of the system instead of those of its environment. */
public final class SystemCalls {

    private static final String CONCURRENT = "java\\.util\\.concurrent\\.";

    /** Matches the owner, the name and the number of parameters of a target. */
    private static final Pattern FORBIDDEN = Pattern.compile(String.join(
            "|",
            "java\\.lang\\.System#(nanoTime|currentTimeMillis)/0",
            "java\\.time\\.\\w+#(now/0|system\\w*/.)",
            "java\\.lang\\.Thread#(<init>|sleep|join|yield)/.",
            ".*#(wait/.|notify/0|notifyAll/0)",
            "java\\.lang\\.Math#random/0",
            "java\\.util\\.(UUID#randomUUID/0|(Splittable)?Random#<init>/0|Collections#shuffle/1)",
            "java\\.security\\.SecureRandom#.*",
            "dev\\.handover\\.timing\\.Timers#.*",
            CONCURRENT + "(ThreadLocalRandom|Executors|locks\\.LockSupport|locks\\.Condition)#.*",
            CONCURRENT + "\\w*(ThreadPoolExecutor|ForkJoinPool)#<init>/.",
            CONCURRENT + "TimeUnit#(sleep|timedWait|timedJoin)/.",
            CONCURRENT + "(CountDownLatch|CyclicBarrier|Phaser)#\\w*[aA]wait\\w*/.",
            CONCURRENT + "Semaphore#(acquire\\w*/.|tryAcquire/[23])",
            CONCURRENT + "\\w*(Queue|Deque)#((take|put)\\w*/.|poll\\w*/2|offer\\w*/3)",
            CONCURRENT + "locks\\.[\\w$]+#tryLock/2"));

    private static final Pattern WAIT = Pattern.compile(".*#(get/[02]|join/0)");

    private SystemCalls() {}

    /** Returns a description of each place in these classes that bypasses the environment. */
    public static List<String> usesIn(Stream<JavaClass> classes) {
        return classes.flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(SystemCalls::isForbidden)
                .map(JavaAccess::getDescription)
                .sorted()
                .toList();
    }

    private static boolean isForbidden(JavaAccess<?> access) {
        AccessTarget target = access.getTarget();
        int parameters = target instanceof AccessTarget.CodeUnitAccessTarget method
                ? method.getRawParameterTypes().size()
                : 9;
        String call = target.getOwner().getName() + "#" + target.getName() + "/" + parameters;
        boolean waits = WAIT.matcher(call).matches() && isFuture(target.getOwner());
        // A subclass of a future passes its own waits on to the environment first.
        return FORBIDDEN.matcher(call).matches() || waits && !isFuture(access.getOriginOwner());
    }

    private static boolean isFuture(JavaClass type) {
        return Stream.concat(Stream.of(type), type.getAllRawSuperclasses().stream())
                .anyMatch(each -> each.getName().matches(CONCURRENT + "\\w*Future(Task)?"));
    }
}

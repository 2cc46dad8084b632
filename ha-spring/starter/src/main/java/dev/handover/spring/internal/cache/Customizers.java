package dev.handover.spring.internal.cache;

import dev.handover.spring.cache.SharedCacheManager;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.util.LambdaSafe;
import org.springframework.cache.CacheManager;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The application's {@code CacheManagerCustomizer} beans, whose interface Spring Boot 4 has moved. */
final class Customizers {
    private static final List<String> PACKAGES =
            List.of("org.springframework.boot.cache.autoconfigure.", "org.springframework.boot.autoconfigure.cache.");
    private static final List<String> EXPIRING = List.of(
            "org.springframework.cache.caffeine.CaffeineCacheManager",
            "org.springframework.data.redis.cache.RedisCacheManager");

    private Customizers() {}

    private static Stream<Class<?>> present(Stream<String> names) {
        return names.filter(name -> ClassUtils.isPresent(name, null))
                .map(name -> ClassUtils.resolveClassName(name, null));
    }

    private static Stream<Class<?>> ofBoot(String name) {
        return present(PACKAGES.stream().map(prefix -> prefix + name));
    }

    /** Returns the names of those that are only for Caffeine or Redis. */
    static List<String> ofOtherProviders(ListableBeanFactory beans) {
        return ofBoot("CacheManagerCustomizer")
                .flatMap(type ->
                        present(EXPIRING.stream()).map(manager -> ResolvableType.forClassWithGenerics(type, manager)))
                .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, true, false)))
                .toList();
    }

    /** Calls those that accept this manager. */
    static void apply(ListableBeanFactory beans, SharedCacheManager manager) {
        ofBoot("CacheManagerCustomizer").forEach(type -> apply(type, beans, manager));
    }

    private static <T> void apply(Class<T> type, ListableBeanFactory beans, SharedCacheManager manager) {
        Method customize = ClassUtils.getMethod(type, "customize", CacheManager.class);
        LambdaSafe.callbacks(type, beans.getBeanProvider(type).orderedStream().toList(), manager)
                .invoke(customizer -> call(customize, customizer, manager));
    }

    /** From Java 18 on, reflection can hide the ClassCastException by which a lambda refuses another manager. */
    private static void call(Method customize, Object customizer, CacheManager manager) {
        try {
            MethodHandles.publicLookup().unreflect(customize).invoke(customizer, manager);
        } catch (Throwable e) {
            ReflectionUtils.rethrowRuntimeException(e);
        }
    }
}

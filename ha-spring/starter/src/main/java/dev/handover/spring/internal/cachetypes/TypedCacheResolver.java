package dev.handover.spring.internal.cachetypes;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.interceptor.CacheOperationInvocationContext;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.core.MethodClassKey;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;

/** Passes the result type and annotation of each cached method to its caches, which Spring does not do. */
final class TypedCacheResolver implements CacheResolver {
    private final CacheResolver resolver;
    private final Map<MethodClassKey, DeclaredType> types = new ConcurrentHashMap<>();

    private TypedCacheResolver(CacheResolver resolver) {
        this.resolver = resolver;
    }

    /** Wraps the default resolver, unless there is none yet or it is already wrapped. */
    static void install(CacheAspectSupport aspect) {
        CacheResolver present = aspect.getCacheResolver();
        if (present != null && !(present instanceof TypedCacheResolver)) {
            aspect.setCacheResolver(new TypedCacheResolver(present));
        }
    }

    @Override
    public Collection<? extends Cache> resolveCaches(CacheOperationInvocationContext<?> call) {
        Class<?> target = call.getTarget().getClass();
        DeclaredType type = types.computeIfAbsent(
                new MethodClassKey(call.getMethod(), target), first -> stored(call.getMethod(), target));
        List<Cache> caches = new ArrayList<>(resolver.resolveCaches(call));
        boolean fills = call.getOperation() instanceof CacheableOperation;
        caches.replaceAll(cache -> cache instanceof TypedCache typed ? typed.expecting(type, fills) : cache);
        return caches;
    }

    /** Spring stores the content of an optional, a future or a publisher. */
    private static DeclaredType stored(Method method, Class<?> target) {
        DeclaredType type = DeclaredType.of(method.getGenericReturnType(), DeclaredType.ANY.variablesOf(target));
        ReactiveAdapter adapter = ReactiveAdapterRegistry.getSharedInstance().getAdapter(type.raw());
        if (adapter != null && adapter.isMultiValue()) {
            return new DeclaredType(List.class, List.of(type.argument(0)));
        } else if (adapter != null
                || Future.class.isAssignableFrom(type.raw())
                || type.raw() == CompletionStage.class) {
            type = type.argument(0);
        }
        return type.raw() == Optional.class ? type.argument(0) : type;
    }
}

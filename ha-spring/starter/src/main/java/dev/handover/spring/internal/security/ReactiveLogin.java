package dev.handover.spring.internal.security;

import dev.handover.spring.internal.properties.ConditionalOnSetting;
import dev.handover.spring.internal.properties.HandoverProperties;
import dev.handover.spring.internal.properties.OperatorProperties;
import java.util.List;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.core.PriorityOrdered;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.security.authentication.ReactiveAuthenticationManager;
import org.springframework.security.authentication.UserDetailsRepositoryReactiveAuthenticationManager;
import org.springframework.security.config.web.server.ServerHttpSecurity;
import org.springframework.security.core.userdetails.MapReactiveUserDetailsService;
import org.springframework.security.core.userdetails.ReactiveUserDetailsService;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.web.server.SecurityWebFilterChain;
import org.springframework.security.web.server.ServerAuthenticationEntryPoint;
import org.springframework.security.web.server.context.NoOpServerSecurityContextRepository;
import org.springframework.security.web.server.util.matcher.ServerWebExchangeMatcher;
import org.springframework.security.web.server.util.matcher.ServerWebExchangeMatcher.MatchResult;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The same chains as those of {@link ServletLogin}, for WebFlux. */
@ConditionalOnClass({ServerHttpSecurity.class, SecurityWebFilterChain.class, Flux.class})
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
@ConditionalOnSetting(value = OperatorProperties.BASIC_LOGIN, whenNotSet = true)
@ConditionalOnBean({ServerHttpSecurity.class, SecurityWebFilterChain.class})
final class ReactiveLogin {
    /** Precedes all chains of the application, whatever their order is. */
    private record First(ServerWebExchangeMatcher matcher, Flux<WebFilter> filters)
            implements SecurityWebFilterChain, PriorityOrdered {
        @Override
        public Mono<Boolean> matches(ServerWebExchange exchange) {
            return matcher.matches(exchange).map(MatchResult::isMatch);
        }

        @Override
        public Flux<WebFilter> getWebFilters() {
            return filters;
        }

        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }
    }

    @Bean(OperatorLoginAutoConfiguration.LOGIN)
    SecurityWebFilterChain handoverOperatorLogin(
            ServerHttpSecurity http, HandoverProperties properties, ListableBeanFactory beans) {
        LoginRules rules = new LoginRules(properties.operators());
        List<UserDetails> users = rules.users("ROLE_");
        if (!users.isEmpty()) {
            http.authenticationManager(
                    new UserDetailsRepositoryReactiveAuthenticationManager(new MapReactiveUserDetailsService(users)));
        } else if (beans.getBeanProvider(ReactiveAuthenticationManager.class).getIfUnique() == null
                && beans.getBeanProvider(ReactiveUserDetailsService.class).getIfUnique() == null) {
            throw LoginRules.noUsers();
        }
        ServerAuthenticationEntryPoint challenge = (exchange, failure) -> challenge(exchange, rules);
        http.authorizeExchange(exchanges -> exchanges.anyExchange().hasRole(rules.role()))
                .httpBasic(basic -> basic.authenticationEntryPoint(challenge))
                .exceptionHandling(handling -> handling.authenticationEntryPoint(challenge)
                        .accessDeniedHandler((exchange, denial) -> challenge(exchange, rules)));
        return withoutSession(http, endpoint("handover"));
    }

    private static SecurityWebFilterChain withoutSession(ServerHttpSecurity http, ServerWebExchangeMatcher matcher) {
        http.securityMatcher(matcher)
                .securityContextRepository(NoOpServerSecurityContextRepository.getInstance())
                .requestCache(ServerHttpSecurity.RequestCacheSpec::disable)
                .logout(ServerHttpSecurity.LogoutSpec::disable)
                .cors(ServerHttpSecurity.CorsSpec::disable)
                .csrf(ServerHttpSecurity.CsrfSpec::disable);
        return new First(matcher, http.build().getWebFilters());
    }

    private static Mono<Void> challenge(ServerWebExchange exchange, LoginRules rules) {
        ServerHttpResponse response = exchange.getResponse();
        response.setStatusCode(HttpStatus.UNAUTHORIZED);
        response.getHeaders().set(HttpHeaders.WWW_AUTHENTICATE, LoginRules.CHALLENGE);
        response.getHeaders().set(HttpHeaders.CONTENT_TYPE, LoginRules.REFUSAL_TYPE);
        return response.writeWith(Mono.just(response.bufferFactory().wrap(rules.refusal())));
    }

    /** Keeps the application's login away from the checks of balancers. */
    @Bean
    SecurityWebFilterChain handoverWithoutLogin(ServerHttpSecurity http) {
        ServerWebExchangeMatcher health = endpoint("health");
        return withoutSession(
                http,
                exchange -> LoginRules.isBalancerCheck(
                                exchange.getRequest().getPath().value())
                        ? health.matches(exchange)
                        : MatchResult.notMatch());
    }

    private static ServerWebExchangeMatcher endpoint(String id) {
        return EndpointMatchers.of(EndpointMatchers.REACTIVE, ServerWebExchangeMatcher.class, id);
    }
}

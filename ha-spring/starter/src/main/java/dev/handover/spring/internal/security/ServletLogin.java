package dev.handover.spring.internal.security;

import dev.handover.spring.internal.properties.ConditionalOnSetting;
import dev.handover.spring.internal.properties.HandoverProperties;
import dev.handover.spring.internal.properties.OperatorProperties;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.core.PriorityOrdered;
import org.springframework.http.HttpHeaders;
import org.springframework.security.authentication.AuthenticationEventPublisher;
import org.springframework.security.authentication.DefaultAuthenticationEventPublisher;
import org.springframework.security.authentication.ProviderManager;
import org.springframework.security.authentication.dao.DaoAuthenticationProvider;
import org.springframework.security.config.annotation.authentication.configuration.AuthenticationConfiguration;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.annotation.web.configurers.AbstractHttpConfigurer;
import org.springframework.security.config.core.GrantedAuthorityDefaults;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;
import org.springframework.security.web.AuthenticationEntryPoint;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.context.RequestAttributeSecurityContextRepository;
import org.springframework.security.web.util.matcher.RequestMatcher;

/**
 * The chains for a servlet application. They need another chain beside them, because Spring Security would otherwise
 * drop its own default one.
 */
@ConditionalOnClass({HttpSecurity.class, SecurityFilterChain.class})
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnSetting(value = OperatorProperties.BASIC_LOGIN, whenNotSet = true)
@ConditionalOnBean({HttpSecurity.class, SecurityFilterChain.class})
final class ServletLogin {
    /** Marks a request that has passed the login. */
    private static final String ADMITTED = ServletLogin.class.getName() + ".ADMITTED";

    /** Precedes all chains of the application, whatever their order is. */
    private record First(RequestMatcher matcher, List<Filter> filters) implements SecurityFilterChain, PriorityOrdered {
        @Override
        public boolean matches(HttpServletRequest request) {
            return matcher.matches(request);
        }

        @Override
        public List<Filter> getFilters() {
            return filters;
        }

        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }
    }

    @Bean(OperatorLoginAutoConfiguration.LOGIN)
    SecurityFilterChain handoverOperatorLogin(
            HttpSecurity http,
            HandoverProperties properties,
            AuthenticationConfiguration application,
            ObjectProvider<AuthenticationEventPublisher> publisher,
            ApplicationEventPublisher events,
            ObjectProvider<GrantedAuthorityDefaults> defaults)
            throws Exception {
        LoginRules rules = new LoginRules(properties.operators());
        List<UserDetails> users = rules.users(defaults.getIfUnique(() -> new GrantedAuthorityDefaults("ROLE_"))
                .getRolePrefix());
        if (!users.isEmpty()) {
            var operators = new ProviderManager(new DaoAuthenticationProvider(new InMemoryUserDetailsManager(users)));
            operators.setAuthenticationEventPublisher(
                    publisher.getIfUnique(() -> new DefaultAuthenticationEventPublisher(events)));
            http.authenticationManager(operators);
        } else if (application.getAuthenticationManager() == null) {
            throw LoginRules.noUsers();
        }
        RequestMatcher endpoint = endpoint("handover");
        AuthenticationEntryPoint challenge = (request, response, failure) -> challenge(response, rules);
        List<Filter> filters = new ArrayList<>(http.securityMatcher(endpoint)
                .authorizeHttpRequests(requests -> requests.anyRequest().hasRole(rules.role()))
                .httpBasic(basic -> basic.authenticationEntryPoint(challenge))
                .exceptionHandling(handling -> handling.authenticationEntryPoint(challenge)
                        .accessDeniedHandler((request, response, denial) -> challenge(response, rules)))
                .securityContext(
                        context -> context.securityContextRepository(new RequestAttributeSecurityContextRepository()))
                .sessionManagement(AbstractHttpConfigurer::disable)
                .requestCache(cache -> cache.disable())
                .logout(AbstractHttpConfigurer::disable)
                .cors(AbstractHttpConfigurer::disable)
                .csrf(AbstractHttpConfigurer::disable)
                .build()
                .getFilters());
        filters.add((request, response, rest) -> {
            request.setAttribute(ADMITTED, true);
            rest.doFilter(request, response);
        });
        return new First(endpoint, List.copyOf(filters));
    }

    /** Does not call {@code sendError}, whose page the application's chain would redirect to its own login. */
    private static void challenge(HttpServletResponse response, LoginRules rules) throws IOException {
        response.setStatus(HttpServletResponse.SC_UNAUTHORIZED);
        response.setHeader(HttpHeaders.WWW_AUTHENTICATE, LoginRules.CHALLENGE);
        response.setContentType(LoginRules.REFUSAL_TYPE);
        response.getOutputStream().write(rules.refusal());
    }

    /** Keeps the application's login away from the checks of balancers, and from the error page of an operator. */
    @Bean
    SecurityFilterChain handoverWithoutLogin() {
        RequestMatcher health = endpoint("health");
        return new First(
                request -> request.getAttribute(ADMITTED) != null
                        ? request.getDispatcherType() == DispatcherType.ERROR
                        : LoginRules.isBalancerCheck(request.getRequestURI()) && health.matches(request),
                List.of());
    }

    private static RequestMatcher endpoint(String id) {
        return EndpointMatchers.of(EndpointMatchers.SERVLET, RequestMatcher.class, id);
    }
}

package dev.handover.oncall;

import dev.handover.FreePort;
import dev.handover.spring.LeaderOnly;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.web.server.ServerHttpSecurity;
import org.springframework.security.core.userdetails.MapReactiveUserDetailsService;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.server.SecurityWebFilterChain;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** An application with a job and a form login. Carl is a customer, and Olga has the operators' role. */
record LoginShop(ConfigurableApplicationContext context, int port, int actuator) implements AutoCloseable {
    static final String JOB = "billing/Application.bill";

    /** The shop has no database, and WebFlux runs on Netty. */
    private static final String EXCLUDED = String.join(
            ",",
            "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration",
            "org.springframework.boot.tomcat.autoconfigure.reactive.TomcatReactiveWebServerAutoConfiguration",
            "org.springframework.boot.tomcat.autoconfigure.actuate.web.server"
                    + ".TomcatReactiveManagementContextAutoConfiguration");

    /** Starts it with the properties of the manual, after a change to them. */
    static LoginShop start(WebApplicationType type, Path directory, Consumer<Properties> change) throws IOException {
        int port = FreePort.next();
        Properties all = Deployment.manualsLogin(FreePort.next());
        all.put("server.address", "127.0.0.1");
        all.put("server.port", String.valueOf(port));
        all.put("management.server.address", "127.0.0.1");
        all.put("handover.voters", "self");
        all.put("handover.transport.port", String.valueOf(FreePort.next()));
        all.put("handover.data-directory", directory.toString());
        all.put("spring.autoconfigure.exclude", EXCLUDED);
        change.accept(all);

        var application = new SpringApplication(
                Application.class, type == WebApplicationType.SERVLET ? MvcLogin.class : WebFluxLogin.class);
        application.setWebApplicationType(type);
        application.setDefaultProperties(all);
        application.setRegisterShutdownHook(false);
        int actuator = Integer.parseInt(all.getProperty("management.server.port", String.valueOf(port)));
        return new LoginShop(application.run(), port, actuator);
    }

    @Override
    public void close() {
        context.close();
    }

    private static List<UserDetails> accounts() {
        return List.of(
                User.withUsername("carl")
                        .password("{noop}tea")
                        .roles("CUSTOMER")
                        .build(),
                User.withUsername("olga")
                        .password("{noop}tea")
                        .roles("OPERATOR")
                        .build());
    }

    @EnableAutoConfiguration
    @EnableScheduling
    @RestController
    static class Application {
        @GetMapping("/cart")
        public String cart() {
            return "the cart";
        }

        @LeaderOnly("billing")
        @Scheduled(fixedDelay = 1, initialDelay = 1, timeUnit = TimeUnit.DAYS)
        public void bill() {}
    }

    static class MvcLogin {
        @Bean
        @Order(Ordered.HIGHEST_PRECEDENCE)
        @ConditionalOnProperty(name = "shop.chain", matchIfMissing = true)
        SecurityFilterChain customers(HttpSecurity http) {
            return http.authorizeHttpRequests(paths -> paths.anyRequest().authenticated())
                    .formLogin(Customizer.withDefaults())
                    .csrf(csrf -> csrf.ignoringRequestMatchers("/actuator/**"))
                    .build();
        }

        @Bean
        InMemoryUserDetailsManager users() {
            return new InMemoryUserDetailsManager(accounts());
        }
    }

    static class WebFluxLogin {
        @Bean
        @Order(Ordered.HIGHEST_PRECEDENCE)
        @ConditionalOnProperty(name = "shop.chain", matchIfMissing = true)
        SecurityWebFilterChain customers(ServerHttpSecurity http) {
            return http.authorizeExchange(paths -> paths.anyExchange().authenticated())
                    .formLogin(Customizer.withDefaults())
                    .csrf(ServerHttpSecurity.CsrfSpec::disable)
                    .build();
        }

        @Bean
        MapReactiveUserDetailsService users() {
            return new MapReactiveUserDetailsService(accounts());
        }
    }
}

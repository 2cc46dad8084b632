package dev.handover.logging.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.io.internal.IoErrors;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PasswordsTest {
    /** The credential is between angle brackets. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "No suitable driver found for jdbc:none:reports?user=shop&password=<tea>",
                "jdbc:postgresql://db:5432/shop?sslpassword=<t@a>&password=<t:e/a>&ssl=true failed",
                "jdbc:sqlserver://db;user=sa;Password=<{t;e a}>;encrypt=true",
                "DSN=shop;PWD=<tea>;",
                "jdbc:mysql://db/shop?password2=<tea>",
                "host=db password=<'green tea'> dbname=shop",
                "spring.datasource.password = <tea>",
                "jdbc:oracle:thin:scott/<tea>@//db:1521/shop",
                "amqp://guest:<tea>@broker/ and redis://:<t@e:a>@cache:6379",
                "Illegal character in https://ada:<t/e#a>@bank.test/pay",
                "mongodb://ada@shop:<1234>@a:1,b:2/orders",
                "GET https://bank.test/?api_key=<tea>&access_token=<1tea>&X-Amz-Signature=<ab12>&sig=<c%3D>&page=2",
                "Endpoint=sb://bus/;SharedAccessKey=<tea=>;AccountKey=<tea>",
                "400: {\"user\":\"ada\",\"password\":<\"t\\\"e a\">,\"client_secret\": <\"tea\">}",
                "Login[user=ada, password=<{noop}tea]>",
                "password: <tea> was refused, X-Api-Key: <tea>",
                "[Authorization:\"Basic <YWRhOnRlYQ==>\"]",
                "refused Bearer <eyJhbGciOiJIUzI1NiJ9.e30.abc>",
                "ALTER USER ada PASSWORD <'t''e a'> or IDENTIFIED BY <\"tea\">",
                "Cannot run mysqldump --password <tea> shop",
                "cut in password=<\"green t>"
            })
    void shouldMaskTheCredentialAndKeepTheRest(String marked) {
        String expected = marked.replaceAll("<[^>]*>", "***");

        assertThat(Passwords.masked(marked.replaceAll("[<>]", ""))).isEqualTo(expected);
        assertThat(Passwords.masked(expected)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "FATAL: password authentication failed for user \"shop\"",
                "Access denied for user 'shop'@'db' (using password: YES)",
                "GET http://bank.test:8080/users/ada@shop.test",
                "jdbc:postgresql://[::1]:5432/shop?user=ada@shop&password=&ssl=true",
                "Lock[name=stock, token=17], key=tea, bypass=true",
                "Unexpected token: }",
                "Bearer authentication failed"
            })
    void shouldKeepATextWithoutCredentials(String text) {
        assertThat(Passwords.masked(text)).isEqualTo(text);
    }

    @Test
    @Timeout(30)
    void shouldMaskLongTextsWithoutOverflowingTheStack() {
        for (String part : new String[] {"a\\\"", "''", "}}", "//a:", "password"}) {
            for (String quote : new String[] {"\"", "'", "{"}) {
                assertThat(Passwords.masked("password=" + quote + part.repeat(10_000)))
                        .isEqualTo("password=***");
            }
        }
    }

    @Test
    void shouldMaskTheReasonOfAFailedOperation() {
        assertThat(IoErrors.reason(new IOException("PUT https://ada:tea@backup.test failed")))
                .isEqualTo("PUT https://ada:***@backup.test failed");
    }
}

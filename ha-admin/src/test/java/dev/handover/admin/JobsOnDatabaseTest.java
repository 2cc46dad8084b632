package dev.handover.admin;

import dev.handover.Tier;
import dev.handover.replication.HaNode;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;

@Tag(Tier.SYSTEM)
class JobsOnDatabaseTest extends JobsContract {

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";

    @Override
    HaNode.Builder withStore(HaNode.Builder builder) {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL(url);
        return builder.database(source, "shop");
    }

    @Override
    String[] storeOptions() {
        return new String[] {"--database", url};
    }
}

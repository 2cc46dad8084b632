-- Handover's configuration store. Its user needs SELECT, INSERT, UPDATE and DELETE.
CREATE TABLE IF NOT EXISTS handover_store (
    cluster_name VARBINARY(256) NOT NULL,
    name VARBINARY(256) NOT NULL,
    version INTEGER NOT NULL,
    stamp BIGINT NOT NULL,
    written_millis BIGINT NOT NULL,
    content MEDIUMBLOB,
    PRIMARY KEY (cluster_name, name)
) ENGINE=InnoDB;

-- The archive of disposable instances, with the same rights.
CREATE TABLE IF NOT EXISTS handover_archive (
    cluster_name VARBINARY(256) NOT NULL,
    name VARBINARY(300) NOT NULL,
    upload BIGINT NOT NULL,
    part INTEGER NOT NULL,
    object_bytes BIGINT NOT NULL,
    written_millis BIGINT NOT NULL,
    content MEDIUMBLOB NOT NULL,
    PRIMARY KEY (cluster_name, name)
) ENGINE=InnoDB;

-- The epochs of JdbcFence, in the database that it protects. Its user needs SELECT, INSERT and UPDATE.
CREATE TABLE IF NOT EXISTS handover_fence (
    resource VARCHAR(200) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin PRIMARY KEY,
    epoch BIGINT NOT NULL
) ENGINE=InnoDB;

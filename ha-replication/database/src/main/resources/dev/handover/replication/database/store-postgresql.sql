-- Handover's configuration store. Its user needs SELECT, INSERT, UPDATE and DELETE.
CREATE TABLE IF NOT EXISTS handover_store (
    cluster_name VARCHAR(256) COLLATE "C" NOT NULL,
    name VARCHAR(256) COLLATE "C" NOT NULL,
    version INTEGER NOT NULL,
    stamp BIGINT NOT NULL,
    written_millis BIGINT NOT NULL,
    content BYTEA,
    PRIMARY KEY (cluster_name, name)
);

-- The archive of disposable instances, with the same rights.
CREATE TABLE IF NOT EXISTS handover_archive (
    cluster_name VARCHAR(256) COLLATE "C" NOT NULL,
    name VARCHAR(300) COLLATE "C" NOT NULL,
    upload BIGINT NOT NULL,
    part INTEGER NOT NULL,
    object_bytes BIGINT NOT NULL,
    written_millis BIGINT NOT NULL,
    content BYTEA NOT NULL,
    PRIMARY KEY (cluster_name, name)
);

-- The epochs of JdbcFence, in the database that it protects. Its user needs SELECT, INSERT and UPDATE.
CREATE TABLE IF NOT EXISTS handover_fence (
    resource VARCHAR(200) PRIMARY KEY,
    epoch BIGINT NOT NULL
);

package dev.handover.spring.internal.consumers;

import dev.handover.logging.internal.Loggers;
import dev.handover.spring.internal.fields.SpringField;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.listener.AbstractMessageListenerContainer;
import org.springframework.kafka.listener.ConsumerAwareRebalanceListener;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.ContainerProperties.AssignmentCommitOption;
import org.springframework.kafka.support.TopicPartitionOffset;

/**
 * Lets a held Kafka listener begin where it would have begun without the hold. A partition without a committed offset
 * otherwise begins at its end at the time of the release.
 *
 * <p>The present end is committed from outside the group, as Spring would commit it at the assignment. Kafka refuses
 * that while the group has members, and a topic may not exist yet. The start is then applied at the assignment.
 */
final class StartOffsets implements ConsumerAwareRebalanceListener {
    private static final Logger LOG = Loggers.of(StartOffsets.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final String RESET = "auto.offset.reset";

    /** The ends of all partitions that existed. All records of any other partition are newer than the hold. */
    private final Map<TopicPartition, Long> ends;

    private final ConsumerRebalanceListener next;

    /** Replaces the listener that a container without one has for its log. */
    private record Logging(@Nullable String group) implements ConsumerRebalanceListener {
        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            LOG.info("{}: partitions assigned: {}", group, partitions);
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            LOG.info("{}: partitions revoked: {}", group, partitions);
        }
    }

    private StartOffsets(Map<TopicPartition, Long> ends, ConsumerRebalanceListener next) {
        this.ends = Map.copyOf(ends);
        this.next = next;
    }

    /** Implements {@link Container#keepMessages}. */
    static @Nullable String keep(AbstractMessageListenerContainer<?, ?> container) {
        ContainerProperties properties = container.getContainerProperties();
        if (!(SpringField.KAFKA_CONSUMER_FACTORY.read(container).orElse(null)
                instanceof ConsumerFactory<?, ?> consumers)) {
            return null;
        }
        Properties own = properties.getKafkaConsumerProperties();
        Properties overrides = new Properties();
        own.stringPropertyNames().forEach(name -> overrides.put(name, own.getProperty(name)));
        overrides.putAll(own);
        Object reset = overrides.getOrDefault(
                RESET, consumers.getConfigurationProperties().getOrDefault(RESET, "latest"));
        TopicPartitionOffset[] assigned = properties.getTopicPartitions();
        if (!reset.toString().strip().equalsIgnoreCase("latest")
                || (assigned != null && Stream.of(assigned).allMatch(StartOffsets::hasOwnStart))) {
            return null;
        } else if (container.getGroupId() == null
                || properties.getAssignmentCommitOption() == AssignmentCommitOption.NEVER
                || (assigned != null && properties.getAckMode().name().startsWith("MANUAL"))) {
            // It may never commit, and an offset would then stay for ever.
            return "it starts at the latest offset, unless it has committed one. Set " + RESET + " to earliest";
        }
        overrides.put("enable.auto.commit", "false");
        try (Consumer<?, ?> consumer =
                consumers.createConsumer(container.getGroupId(), properties.getClientId(), "-handover", overrides)) {
            Set<TopicPartition> partitions = partitions(consumer, properties);
            consumer.assign(partitions); // joins no group, and fetches nothing without a poll
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions, TIMEOUT);
            boolean isComplete = commit(consumer, ends, container.getGroupId()) && coversAllTopics(ends, properties);
            if (!isComplete && assigned == null) {
                properties.setConsumerRebalanceListener(new StartOffsets(
                        ends,
                        Objects.requireNonNullElseGet(
                                properties.getConsumerRebalanceListener(), () -> new Logging(container.getGroupId()))));
                properties.setAssignmentCommitOption(AssignmentCommitOption.NEVER); // it would commit the later end
            }
        }
        return null;
    }

    private static boolean hasOwnStart(TopicPartitionOffset partition) {
        return partition.getOffset() != null || partition.getPosition() != null;
    }

    private static Set<TopicPartition> partitions(Consumer<?, ?> consumer, ContainerProperties properties) {
        TopicPartitionOffset[] assigned = properties.getTopicPartitions();
        if (assigned != null) {
            return Stream.of(assigned)
                    .filter(partition -> !hasOwnStart(partition))
                    .map(TopicPartitionOffset::getTopicPartition)
                    .collect(Collectors.toSet());
        }
        Pattern pattern = properties.getTopicPattern();
        Stream<List<PartitionInfo>> topics = pattern == null
                ? Stream.of(Objects.requireNonNull(properties.getTopics()))
                        .map(topic -> consumer.partitionsFor(topic, TIMEOUT))
                : consumer.listTopics(TIMEOUT).entrySet().stream()
                        .filter(topic -> pattern.matcher(topic.getKey()).matches())
                        .map(Map.Entry::getValue);
        return topics.filter(Objects::nonNull)
                .flatMap(List::stream)
                .map(partition -> new TopicPartition(partition.topic(), partition.partition()))
                .collect(Collectors.toSet());
    }

    private static boolean coversAllTopics(Map<TopicPartition, Long> ends, ContainerProperties properties) {
        String[] topics = properties.getTopics();
        return topics != null
                && ends.keySet().stream()
                        .map(TopicPartition::topic)
                        .collect(Collectors.toSet())
                        .containsAll(List.of(topics));
    }

    /** Returns whether each of the partitions has an offset now. */
    private static boolean commit(Consumer<?, ?> consumer, Map<TopicPartition, Long> ends, @Nullable String group) {
        Map<TopicPartition, OffsetAndMetadata> starts = new HashMap<>();
        if (!ends.isEmpty()) {
            uncommitted(ends.keySet(), consumer.committed(ends.keySet(), TIMEOUT))
                    .forEach(partition ->
                            starts.put(partition, new OffsetAndMetadata(ends.getOrDefault(partition, 0L))));
        }
        try {
            if (!starts.isEmpty()) {
                consumer.commitSync(starts, TIMEOUT);
                LOG.info("The consumer group {} will start at {}, although its listener is held back", group, starts);
            }
            return true;
        } catch (CommitFailedException | ApiException e) {
            LOG.info(
                    "The consumer group {} gets its start {} at the assignment, because Kafka has refused it now ({})."
                            + " That is expected while the group has members",
                    group,
                    starts,
                    e.getClass().getSimpleName());
            return false;
        }
    }

    private static List<TopicPartition> uncommitted(
            Collection<TopicPartition> partitions, Map<TopicPartition, OffsetAndMetadata> committed) {
        return partitions.stream()
                .filter(partition -> committed.get(partition) == null)
                .toList();
    }

    @Override
    public void onPartitionsAssigned(Consumer<?, ?> consumer, Collection<TopicPartition> partitions) {
        List<TopicPartition> fresh = uncommitted(partitions, consumer.committed(new HashSet<>(partitions)));
        if (!fresh.isEmpty()) {
            Map<TopicPartition, OffsetAndMetadata> starts = new HashMap<>();
            consumer.beginningOffsets(fresh).forEach((partition, first) -> {
                long start = Math.max(first, ends.getOrDefault(partition, 0L));
                starts.put(partition, new OffsetAndMetadata(start));
                if (consumer.position(partition) > start) { // the listener may have sought further back
                    consumer.seek(partition, start);
                }
            });
            try {
                consumer.commitSync(starts);
            } catch (RebalanceInProgressException e) {
                LOG.debug("The start {} is committed at the next assignment", starts, e);
            }
        }
        if (next instanceof ConsumerAwareRebalanceListener aware) {
            aware.onPartitionsAssigned(consumer, partitions);
        } else {
            next.onPartitionsAssigned(partitions);
        }
    }

    @Override
    public void onPartitionsRevokedBeforeCommit(Consumer<?, ?> consumer, Collection<TopicPartition> partitions) {
        if (next instanceof ConsumerAwareRebalanceListener aware) {
            aware.onPartitionsRevokedBeforeCommit(consumer, partitions);
        } else {
            next.onPartitionsRevoked(partitions);
        }
    }

    @Override
    public void onPartitionsRevokedAfterCommit(Consumer<?, ?> consumer, Collection<TopicPartition> partitions) {
        if (next instanceof ConsumerAwareRebalanceListener aware) {
            aware.onPartitionsRevokedAfterCommit(consumer, partitions);
        }
    }

    @Override
    public void onPartitionsLost(Consumer<?, ?> consumer, Collection<TopicPartition> partitions) {
        if (next instanceof ConsumerAwareRebalanceListener aware) {
            aware.onPartitionsLost(consumer, partitions);
        } else {
            next.onPartitionsLost(partitions);
        }
    }
}

import static org.apache.kafka.coordinator.group.GroupCoordinatorRecordHelpers.*;

import java.nio.ByteBuffer;
import java.util.*;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.modern.share.ShareGroup.InitMapValue;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupMember;

/** Prints, as hex, one batch of share group records as Apache Kafka writes them; the test builds the same. */
public class ShareRecordsByApacheKafka {
    public static void main(String[] args) {
        Uuid orders = new Uuid(1, 100);
        Set<Integer> two = new TreeSet<>(List.of(0, 1));
        ShareGroupMember member = new ShareGroupMember.Builder("m")
            .setRackId("rack").setClientId("client").setClientHost("/127.0.0.1")
            .setSubscribedTopicNames(List.of("orders"))
            .setMemberEpoch(3).setPreviousMemberEpoch(2).setAssignedPartitions(Map.of(orders, two))
            .build();
        List<CoordinatorRecord> records = List.of(
            newShareGroupMemberSubscriptionRecord("jobs", member),
            newShareGroupEpochRecord("jobs", 3, 77),
            newShareGroupTargetAssignmentRecord("jobs", "m", Map.of(orders, two)),
            newShareGroupTargetAssignmentMetadataRecord("jobs", 3, 1700000000001L),
            newShareGroupCurrentAssignmentRecord("jobs", member),
            newShareGroupStatePartitionMetadataRecord(
                "jobs",
                Map.of(orders, new InitMapValue("orders", Set.of(2), 0)),
                Map.of(orders, new InitMapValue("orders", two, 0)),
                Map.of(new Uuid(1, 200), "payments")),
            newShareGroupCurrentAssignmentTombstoneRecord("gone", "m"),
            newShareGroupTargetAssignmentTombstoneRecord("gone", "m"),
            newShareGroupMemberSubscriptionTombstoneRecord("gone", "m"),
            newShareGroupTargetAssignmentMetadataTombstoneRecord("gone"),
            newShareGroupStatePartitionMetadataTombstoneRecord("gone"),
            newShareGroupEpochTombstoneRecord("gone"));
        GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();
        SimpleRecord[] simple = records.stream()
            .map(r -> new SimpleRecord(1700000000002L, serde.serializeKey(r), serde.serializeValue(r)))
            .toArray(SimpleRecord[]::new);
        ByteBuffer bytes = MemoryRecords.withRecords(Compression.NONE, simple).buffer();
        System.out.println(HexFormat.of().formatHex(bytes.array(), bytes.position(), bytes.limit()));
    }
}

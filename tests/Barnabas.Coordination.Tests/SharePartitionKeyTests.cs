using Barnabas.Kernel;

namespace Barnabas.Coordination.Tests;

public sealed class SharePartitionKeyTests
{
    [Fact]
    public void The_state_partition_is_that_of_the_key_as_text()
    {
        Assert.True(Uuid.TryParse("MkU3OEVB-Tcw_TJENDM2Qg", out Uuid topic));
        for (int length = 1; length < 300; length++)
        {
            string group = new('ü', length);
            Assert.Equal(
                GroupPartition.Of($"{group}:MkU3OEVB-Tcw_TJENDM2Qg:17", int.MaxValue),
                new SharePartitionKey(group, topic, 17).StatePartition(int.MaxValue));
        }
    }
}

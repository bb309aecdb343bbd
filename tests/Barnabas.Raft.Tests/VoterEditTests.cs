using Barnabas.Kernel;

namespace Barnabas.Raft.Tests;

public sealed class VoterEditTests
{
    [Theory]
    [InlineData("123", "3", "12")]
    [InlineData("123", "124", "3")]
    [InlineData("12345", "123", "45")]
    [InlineData("1", "2", "1")]
    [InlineData("123", "23", "")]
    [InlineData("12", "1", "")]
    [InlineData("1", "123", "")]
    public void Removed_voters_are_rivals_if_two_majorities_can_exist_side_by_side(
        string former, string edited, string rivals)
    {
        VoterSet voters = VoterSet.ParseStatic(string.Join(',', edited.Select(static id => $"{id}@h:1")), "CONTROLLER");

        Assert.Equal(
            rivals, string.Concat(VoterEdit.Rivals([.. former.Select(static id => new BrokerId(id - '0'))], voters)));
    }
}

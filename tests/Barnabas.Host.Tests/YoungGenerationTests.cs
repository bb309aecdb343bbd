namespace Barnabas.Host.Tests;

public sealed class YoungGenerationTests
{
    [Theory]
    [InlineData(8, 8192, "1000000")]
    [InlineData(32, 8192, "4000000")]
    [InlineData(256, 8192, "8000000")]
    [InlineData(32, 1024, "2000000")]
    public void It_grows_with_the_processors_as_far_as_memory_allows(int processors, long megabytes, string size) =>
        Assert.Equal(
            [$"DOTNET_GCgen0size={size}", $"DOTNET_GCGen0MaxBudget={size}"],
            YoungGeneration.Assignments(new(megabytes << 20, processors), static _ => null));

    [Theory]
    [InlineData(2, 8192, "")]
    [InlineData(32, 256, "")]
    [InlineData(32, 8192, "DOTNET_GCgen0size")]
    [InlineData(32, 8192, "DOTNET_GCGen0MaxBudget")]
    public void It_stays_on_a_small_machine_and_once_it_is_set(int processors, long megabytes, string variable) =>
        Assert.Empty(
            YoungGeneration.Assignments(new(megabytes << 20, processors), name => name == variable ? "1" : null));
}

namespace Barnabas.Platform.Tests;

public sealed class OpenSslTests() : TlsContract(PlatformSeams.Create)
{
    [Theory]
    [InlineData(100)]
    [InlineData(20_000)]
    public void Receiving_and_sending_allocate_nothing(int bytes) => Assert.Equal(0, AllocatedForEchoes(bytes));
}

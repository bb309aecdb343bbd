using Barnabas.Broker;
using Barnabas.Kernel;

namespace Barnabas.Host.Tests;

public sealed class TlsMetricsTests
{
    [Fact]
    public void A_listener_that_trusts_no_certificate_has_no_expiry_of_its_trust()
    {
        using MetricRegistry registry = new();
        TlsStatus status = new("A", new TlsParameters { IsServer = true, Trusted = [] }, 0, 0, IsChangeRefused: true);
        TlsMetrics.AddTo(registry, () => [status], TimeProvider.System);
        string page = PrometheusText.Write(registry.Metrics);
        Assert.Contains("barnabas_tls_change_refused{listener=\"A\"} 1", page.Split('\n'));
        Assert.DoesNotContain("trust_expiry_days{", page, StringComparison.Ordinal);
    }
}

// Karpenter's real core controllers, with a cloud provider for the sandbox's EC2.
package main

import (
	"os"

	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/service/ec2"
	"github.com/samber/lo"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	kwok "sigs.k8s.io/karpenter/kwok/cloudprovider"
	"sigs.k8s.io/karpenter/pkg/controllers"
	"sigs.k8s.io/karpenter/pkg/controllers/state"
	"sigs.k8s.io/karpenter/pkg/operator"
)

func main() {
	// Karpenter binds its metrics and health ports on every interface and has no option to turn them off.
	ctrl.NewManager = func(config *rest.Config, options manager.Options) (manager.Manager, error) {
		options.Metrics.BindAddress = "0"
		options.HealthProbeBindAddress = "0"
		return manager.New(config, options)
	}
	// Without an endpoint the SDK would call the real AWS.
	requireEnv("AWS_ENDPOINT_URL")

	ctx, op := operator.NewOperator()
	instanceTypes := lo.Must(kwok.ConstructInstanceTypes(ctx))
	provider := &ec2Provider{
		CloudProvider: kwok.NewCloudProvider(ctx, op.GetClient(), instanceTypes),
		ec2:           ec2.NewFromConfig(lo.Must(config.LoadDefaultConfig(ctx))),
		instanceTypes: instanceTypes,
		cluster:       requireEnv("CLUSTER_NAME"),
		template:      requireEnv("LAUNCH_TEMPLATE"),
		subnetPrefix:  requireEnv("SUBNET_NAME_PREFIX"),
	}
	op.WithControllers(ctx, controllers.NewControllers(
		ctx,
		op.Manager,
		op.Clock,
		op.GetClient(),
		op.EventRecorder,
		provider,
		provider,
		state.NewCluster(op.Clock, op.GetClient(), provider),
		op.InstanceTypeStore,
	)...).Start(ctx)
}

func requireEnv(name string) string {
	value := os.Getenv(name)
	if value == "" {
		panic(name + " is not set")
	}
	return value
}
